/** Thin templates with {@code Mono} and {@code Flux}; blocking calls of the client library run on the bounded elastic scheduler. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.reactive;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
