/** Listener annotations and the infrastructure that detects them on beans. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.annotation;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
