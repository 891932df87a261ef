package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.SourceWatch.Report;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Down while a source has stopped or is behind, whichever instance runs it. */
final class SourcesHealthIndicator implements HealthIndicator {
    private final ChangeSources sources;

    SourcesHealthIndicator(ChangeSources sources) {
        this.sources = sources;
    }

    @Override
    public Health health() {
        Health.Builder health = Health.up();
        for (ChangeSource source : sources.all()) {
            Map<String, Object> details = detailsOf(source);
            health.withDetail(source.name(), details);
            if (details.containsKey("problem")) {
                health.down();
            }
        }
        return health.build();
    }

    private static Map<String, Object> detailsOf(ChangeSource source) {
        Report report = source.report();
        List<String> problems = source.problems();
        Map<String, Object> details = new LinkedHashMap<>();
        if (!problems.isEmpty()) {
            details.put("problem", String.join(". ", problems));
        }
        details.put("role", source.role().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        details.put("snapshot", report.isInSnapshot());
        Optional.ofNullable(report.checked()).ifPresent(time -> details.put("checked", time.toString()));
        Optional.ofNullable(report.lastChange()).ifPresent(time -> details.put("lastChange", time.toString()));
        Optional.ofNullable(report.database().retainedBytes()).ifPresent(bytes -> details.put("slotBytes", bytes));
        details.putAll(report.database().tables());
        return details;
    }
}
