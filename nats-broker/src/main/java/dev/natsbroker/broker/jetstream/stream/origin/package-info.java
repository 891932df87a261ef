/** Mirrors and sources: streams that take their messages from others. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.origin;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
