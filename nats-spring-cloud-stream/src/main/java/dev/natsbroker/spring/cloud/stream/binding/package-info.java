/** What input and output bindings have to know of each other, and of the functions between them. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.binding;

import org.jspecify.annotations.NullMarked;
