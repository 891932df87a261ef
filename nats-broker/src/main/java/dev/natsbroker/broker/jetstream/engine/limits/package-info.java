/** What accounts and the server use of JetStream, and may use. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.limits;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
