package dev.natsbroker.broker.monitoring.vitals;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A bad vital sign, in the words of its finding.
 *
 * @param isProblem false for a warning
 * @param server whom it is about
 * @param part tells symptoms of one kind on that server apart
 * @param last when it last occurred; null for a lasting state
 */
public record Symptom(
        Kind kind,
        boolean isProblem,
        String server,
        String part,
        String title,
        String cause,
        String remedy,
        @Nullable Instant last) {
    /** What is wrong. */
    public enum Kind {
        DISK_FAILING,
        DISK_SLOW,
        LINK_FLAPPING,
        CLOCK_WRONG,
        HEAP_FULL
    }

    Symptom(Kind kind, boolean isProblem, String server, String title, String cause, String remedy) {
        this(kind, isProblem, server, "", title, cause, remedy, null);
    }
}
