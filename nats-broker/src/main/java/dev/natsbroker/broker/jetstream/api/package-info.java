/** The API of JetStream, {@code $JS.API}: requests in, answers out, on a lane of its own. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.api;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
