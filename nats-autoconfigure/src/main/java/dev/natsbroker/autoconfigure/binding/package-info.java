/** Rejects properties that YAML or Spring Boot's binder would silently read as something other than what is written. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.autoconfigure.binding;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
