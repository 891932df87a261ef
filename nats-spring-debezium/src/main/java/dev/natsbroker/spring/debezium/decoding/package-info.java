/**
 * Turns the rows of PostgreSQL into those of Debezium's envelopes. A row that cannot be decoded becomes null. Begin at {@code RowDecoder}.
 *
 * <p>Design note: Debezium parses a value of the log as the type that its column has today, and a failure there ends the connector. Its converters give null for
 * what they do not know, and other values in a snapshot than from the log. So {@code TableStorage} has it pass on the log's text, and {@code SchemaStorage}
 * replaces the code that builds a row from it.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.debezium.decoding;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
