/** Finds the stream or the partitions of a listener, and checks that it can read them in order. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.partition;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
