/** Mirrors and sources: streams that copy their messages from other streams. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.origin;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
