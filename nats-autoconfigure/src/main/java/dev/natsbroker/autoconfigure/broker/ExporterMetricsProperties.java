package dev.natsbroker.autoconfigure.broker;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts that were made for it.
 *
 * @param enabled Whether the broker also has these meters.
 * @param prefix Beginning of their names, as the exporter's -prefix. By default gnatsd, and jetstream for those of streams and consumers.
 */
public record ExporterMetricsProperties(
        @DefaultValue("false") boolean enabled, @Nullable String prefix) {}
