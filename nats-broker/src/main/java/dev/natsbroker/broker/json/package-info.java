/**
 * JSON encoding and decoding that is compatible with Go's, including its error messages.
 *
 * <p>A JSON object is a record, whose components declare the members once, for writing and for reading. {@code GoJson} writes and reads it as
 * nats-server would, with Go's escapes, zero values and errors. Names are in snake case, and a duration loses its ending {@code Nanos}.
 * {@code JavaJson} does the same for what only NATS Broker stores and exchanges, in the released form with the components' own names. An object whose
 * members vary is a {@code JsonObject}. So is one that is only written, such as a monitoring page: each name stands beside its value. A value that is
 * only passed on is a {@code RawJson}.
 *
 * <p>Responses to single messages, such as a PubAck, are put together from bytes, and a start reads its streams without reflection
 * ({@code UsualDefinitions}). Jackson parses what no record can declare, such as JWT claims; {@code PackageDependenciesTest} lists those places.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.json;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
