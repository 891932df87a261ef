/** Listener annotations and the infrastructure that detects them on beans. */
@NullMarked
package dev.natsbroker.spring.annotation;

import org.jspecify.annotations.NullMarked;
