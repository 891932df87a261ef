/** Judges the vital signs of a server. The findings report the result. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.vitals;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
