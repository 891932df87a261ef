package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Applies the chart's rules to findings, as Prometheus does to their meter. Used by one thread. */
final class ChartAlerts {

    /** {@code kinds} and {@code severities} are patterns. */
    record Rule(String name, String kinds, String severities, Duration delay, boolean pages) {

        static Rule of(String yaml) {
            return new Rule(
                    find(yaml, "(\\w+)", ""),
                    find(yaml, "kind=~?\"(.+?)\"", ".*"),
                    find(yaml, "severity=~?\"(.+?)\"", ".*"),
                    Duration.parse("PT" + find(yaml, "for: (\\w+)", "0s")),
                    yaml.contains("severity: critical"));
        }

        private static String find(String yaml, String pattern, String otherwise) {
            Matcher found = Pattern.compile(pattern).matcher(yaml);
            return found.find() ? found.group(1) : otherwise;
        }

        boolean matches(JsonNode finding) {
            return finding.path("kind").asString().matches(kinds)
                    && finding.path("severity").asString().matches(severities);
        }
    }

    private final List<Rule> rules = rules();
    private final Map<Rule, Long> pendingSince = new HashMap<>();
    private final Set<String> fired = new TreeSet<>();

    static List<Rule> rules() {
        try {
            List<Rule> all = Stream.of(Files.readString(Path.of("../helm/nats/alerts/nats.yaml"))
                            .split("- alert: ", -1))
                    .filter(yaml -> yaml.contains("nats_broker_findings"))
                    .map(Rule::of)
                    .toList();
            assertThat(all).isNotEmpty();
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void evaluate(List<JsonNode> findings) {
        long now = System.nanoTime();
        for (Rule rule : rules) {
            if (findings.stream().noneMatch(rule::matches)) {
                pendingSince.remove(rule);
            } else if (now - pendingSince.computeIfAbsent(rule, first -> now)
                    >= rule.delay().toNanos()) {
                fired.add(rule.name());
            }
        }
    }

    Set<String> fired() {
        return fired;
    }
}
