/** The Spring Cloud Stream binder for NATS. */
@NullMarked
package dev.natsbroker.spring.cloud.stream;

import org.jspecify.annotations.NullMarked;
