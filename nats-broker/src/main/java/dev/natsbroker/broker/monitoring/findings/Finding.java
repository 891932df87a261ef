package dev.natsbroker.broker.monitoring.findings;

import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One thing that is wrong, or that could not be checked.
 *
 * @param title what is wrong, as a sentence without a full stop
 * @param cause what is known about it
 * @param remedy what to do
 * @param since when it began; null if its source does not know
 */
public record Finding(
        FindingKind kind,
        FindingSeverity severity,
        Affected about,
        String title,
        String cause,
        String remedy,
        @Nullable Instant since) {

    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::severity).thenComparing(Finding::kind).thenComparing(Finding::title);

    Finding because(String newCause) {
        return new Finding(kind, severity, about, title, newCause, remedy, since);
    }

    Finding remedy(String newRemedy) {
        return new Finding(kind, severity, about, title, cause, newRemedy, since);
    }

    Finding since(@Nullable Instant start) {
        return new Finding(kind, severity, about, title, cause, remedy, start);
    }

    /** The same as long as the finding lasts, whatever its figures and its severity. */
    String key() {
        return String.join(
                "/",
                kind.label(),
                about.account(),
                about.server(),
                about.stream(),
                about.consumer(),
                Long.toString(about.client()),
                about.part());
    }
}
