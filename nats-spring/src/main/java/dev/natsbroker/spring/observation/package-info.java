/** Micrometer observations of sent and received messages, with trace context in the headers. */
@NullMarked
package dev.natsbroker.spring.observation;

import org.jspecify.annotations.NullMarked;
