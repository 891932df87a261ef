package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.FindingSeverity;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.runtime.Moment;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The number of findings by kind and severity, as {@code nats.broker.findings}. One check serves all meters of a scrape. Thread-safe. */
final class FindingMeters {
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final BrokerView view;
    private final Findings findings;
    private final MeterGroup meters;
    private final Object checking = new Object();
    private List<Finding> found = List.of();
    private @Nullable Moment checkedAt;

    FindingMeters(BrokerView view, MeterRegistry registry) {
        this.view = view;
        this.findings = new Findings(view);
        this.meters = new MeterGroup(registry);
    }

    void bind() {
        for (FindingKind kind : FindingKind.values()) {
            if (kind == FindingKind.NOT_CHECKED) {
                bind(kind, FindingSeverity.UNCHECKED);
            } else if (kind != FindingKind.JETSTREAM_IMPAIRED) {
                bind(kind, FindingSeverity.PROBLEM);
                bind(kind, FindingSeverity.WARNING);
            }
        }
    }

    private void bind(FindingKind kind, FindingSeverity severity) {
        meters.tagged("kind", kind.label(), "severity", severity.label())
                .gauge("findings", "Findings that /findingsz reports", () -> count(kind, severity));
    }

    private long count(FindingKind kind, FindingSeverity severity) {
        return current().stream()
                .filter(finding -> finding.kind() == kind && finding.severity() == severity)
                .count();
    }

    private List<Finding> current() {
        synchronized (checking) {
            if (checkedAt == null || checkedAt.until(now()).compareTo(FRESH) >= 0) {
                found = findings.ofSystem();
                checkedAt = now(); // afterwards, so that a slow check is not repeated for each meter
            }
            return found;
        }
    }

    private Moment now() {
        return Moment.now(view.clients().clock());
    }

    /** Removes the meters. */
    void close() {
        meters.remove();
    }
}
