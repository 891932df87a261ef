/** Listener configuration: endpoints, the endpoint registry, and the container factory with its defaults. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.config;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
