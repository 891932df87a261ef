/** Externalizes Spring Modulith events to JetStream streams. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.modulith;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
