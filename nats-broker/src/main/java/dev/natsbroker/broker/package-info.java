/** Starts, reloads and stops a broker inside a JVM. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
