/** Holds the messages that a listener has received, and the threads that take them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.queue;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
