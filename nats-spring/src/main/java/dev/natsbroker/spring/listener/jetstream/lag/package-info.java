/** Asks the server how far a listener is behind. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.lag;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
