/** Configuration properties of the binder and its bindings. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.properties;

import org.jspecify.annotations.NullMarked;
