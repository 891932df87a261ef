/** Sets up the consumer of a listener, and keeps it as the listener has declared it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.consumer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
