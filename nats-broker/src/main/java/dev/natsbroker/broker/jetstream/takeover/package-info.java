/** Converts the streams that nats-server has left in the store directory. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.takeover;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
