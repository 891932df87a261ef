/** Tracing beside OpenTelemetry's Java agent. */
@NullMarked
package dev.natsbroker.autoconfigure.tracing;

import org.jspecify.annotations.NullMarked;
