/** Connections, templates and the exceptions that they throw. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.core;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
