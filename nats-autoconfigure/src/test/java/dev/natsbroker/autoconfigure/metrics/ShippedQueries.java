package dev.natsbroker.autoconfigure.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The queries of the alert rules and the dashboard for applications. */
public final class ShippedQueries {
    private ShippedQueries() {}

    /** Asserts that the registry has each metric with this prefix that they name. */
    public static void assertMetricsExist(String prefix, MeterRegistry registry) throws IOException {
        String queries = Files.readString(Path.of("../helm/nats/alerts/applications.yaml"))
                + Files.readString(Path.of("../helm/nats/dashboards/nats.json"));
        assertThat(Pattern.compile(prefix + "\\w+").matcher(queries).results().map(MatchResult::group))
                .isNotEmpty()
                .isSubsetOf(registry.getMeters().stream()
                        .map(ShippedQueries::nameInPrometheus)
                        .toList());
    }

    private static String nameInPrometheus(Meter meter) {
        String unit = meter instanceof TimeGauge ? "seconds" : meter.getId().getBaseUnit();
        return meter.getId().getName().replace('.', '_')
                + (unit == null ? "" : "_" + unit)
                + (meter.getId().getType() == Meter.Type.COUNTER ? "_total" : "");
    }
}
