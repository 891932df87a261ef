/** Conversion between objects and message payloads. */
@NullMarked
package dev.natsbroker.spring.support.converter;

import org.jspecify.annotations.NullMarked;
