/** Configuration of the binder. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.config;

import org.jspecify.annotations.NullMarked;
