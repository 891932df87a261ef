/** Rejects properties that YAML or Spring Boot's binder would silently read as something other than what is written. */
@NullMarked
package dev.natsbroker.autoconfigure.binding;

import org.jspecify.annotations.NullMarked;
