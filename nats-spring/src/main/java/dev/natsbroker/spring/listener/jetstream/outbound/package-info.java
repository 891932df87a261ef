/** Publishes the results and dead letters of a listener, and waits until they are stored. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.outbound;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
