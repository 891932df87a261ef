/** Makes dead letters of the messages on which a listener or the server has given up. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.deadletter;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
