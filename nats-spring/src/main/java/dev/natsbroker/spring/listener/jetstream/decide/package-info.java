/** Turns the outcome of a message into its answer, without I/O. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.decide;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
