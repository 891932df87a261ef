/** The actuator endpoint of connections and listeners. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.autoconfigure.endpoint;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
