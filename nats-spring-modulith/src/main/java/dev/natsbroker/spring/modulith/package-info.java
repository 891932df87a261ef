/** Externalizes Spring Modulith events to JetStream streams. */
@NullMarked
package dev.natsbroker.spring.modulith;

import org.jspecify.annotations.NullMarked;
