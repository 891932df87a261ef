/** Header mapping between channels and NATS. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.headers;

import org.jspecify.annotations.NullMarked;
