/** Hosts a broker in a Spring application context. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.autoconfigure.broker;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
