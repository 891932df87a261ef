/** State that input and output bindings share, and access to the functions between them. */
@NullMarked
package dev.natsbroker.spring.cloud.stream.binding;

import org.jspecify.annotations.NullMarked;
