package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * Meters with the names and labels of prometheus-nats-exporter, for dashboards and alerts written for it. Has no nats.conf key.
 *
 * @param enabled whether these meters are registered
 * @param prefix the prefix of their names, like the exporter's {@code -prefix}; null for {@code gnatsd}, and {@code jetstream} for the meters
 *     of {@code /jsz}
 */
public record ExporterMeterOptions(
        boolean enabled, @Nullable String prefix) {
    /** Checks the prefix. */
    public ExporterMeterOptions {
        if (prefix != null && !prefix.matches("[a-zA-Z][a-zA-Z0-9_]*")) {
            throw new IllegalArgumentException(
                    "the prefix \"" + prefix
                            + "\" of the exporter's metrics is not a valid start of a Prometheus name: use a letter, then letters, digits and _");
        }
    }

    /** Returns the default options: these meters are disabled. */
    public static ExporterMeterOptions defaults() {
        return new ExporterMeterOptions(false, null);
    }
}
