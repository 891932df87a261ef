/** Reads the files of nats-server 2.9 to 2.15, and never writes to them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.takeover.format;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
