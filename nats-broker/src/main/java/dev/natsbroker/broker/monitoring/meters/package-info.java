/** Meters for Micrometer, which is optional. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker.monitoring.meters;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
