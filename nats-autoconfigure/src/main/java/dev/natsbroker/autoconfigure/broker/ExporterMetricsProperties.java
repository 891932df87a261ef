package dev.natsbroker.autoconfigure.broker;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts that were made for it.
 *
 * @param enabled Whether to add meters with the exporter's names and labels.
 * @param prefix Prefix of the meter names, like the exporter's -prefix. Defaults to gnatsd, and to jetstream for streams and consumers.
 */
public record ExporterMetricsProperties(
        @DefaultValue("false") boolean enabled, @Nullable String prefix) {}
