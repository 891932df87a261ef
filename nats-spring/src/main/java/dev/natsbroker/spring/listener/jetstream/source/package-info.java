/** Receives the messages of a listener's consumer, by pull or push, and no faster than the listener has room for them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.source;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
