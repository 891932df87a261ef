/** Listener configuration: endpoints, the endpoint registry, and the container factory with its defaults. */
@NullMarked
package dev.natsbroker.spring.config;

import org.jspecify.annotations.NullMarked;
