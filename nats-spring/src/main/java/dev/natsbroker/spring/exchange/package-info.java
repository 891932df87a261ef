/** Typed clients: interfaces whose methods publish and request. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.exchange;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
