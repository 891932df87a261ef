package dev.natsbroker.autoconfigure.broker;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts that were made for it.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ExporterMetricsProperties(
        @DefaultValue("false") boolean enabled, @Nullable String prefix) {}
