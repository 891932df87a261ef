/** Finds the messages that are not for the listener's method. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.admit;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
