/** Tracing beside OpenTelemetry's Java agent. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.autoconfigure.tracing;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
