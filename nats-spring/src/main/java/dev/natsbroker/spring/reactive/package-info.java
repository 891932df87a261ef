/** Templates with {@code Mono} and {@code Flux}. They wait without a thread, and signal on the starter's own threads instead of Reactor's shared schedulers. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.reactive;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
