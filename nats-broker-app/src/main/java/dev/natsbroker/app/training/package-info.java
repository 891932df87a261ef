/** The workload that a server runs while the JVM records the launcher's startup cache. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.training;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
