/** The clock, timers and log interface: the process-level services that all components need. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker.runtime;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
