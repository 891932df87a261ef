/** Clock, timers and the port of the log: what every part needs from the process it runs in. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker.runtime;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
