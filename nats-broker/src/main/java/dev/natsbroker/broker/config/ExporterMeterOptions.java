package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts that were made for it. Has no nats.conf key.
 *
 * @param enabled whether there are such meters
 * @param prefix what their names begin with, as the exporter's {@code -prefix}; null for {@code gnatsd}, and {@code jetstream} for those of
 *     {@code /jsz}
 */
public record ExporterMeterOptions(
        boolean enabled, @Nullable String prefix) {
    /** Checks the prefix. */
    public ExporterMeterOptions {
        if (prefix != null && !prefix.matches("[a-zA-Z][a-zA-Z0-9_]*")) {
            throw new IllegalArgumentException(
                    "the prefix \"" + prefix
                            + "\" of the exporter's metrics cannot begin a name in Prometheus: use a letter, then letters, digits and _");
        }
    }

    /** The values that hold when nothing is configured: no such meters. */
    public static ExporterMeterOptions defaults() {
        return new ExporterMeterOptions(false, null);
    }
}
