package dev.natsbroker.autoconfigure.broker;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts that were made for it.
 *
 * @since 0.3.0
 */
public record ExporterMetricsProperties(
        @DefaultValue("false") boolean enabled, @Nullable String prefix) {}
