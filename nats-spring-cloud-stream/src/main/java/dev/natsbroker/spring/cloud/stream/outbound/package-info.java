/** Output bindings, which publish the messages of a channel. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.outbound;

import org.jspecify.annotations.NullMarked;
