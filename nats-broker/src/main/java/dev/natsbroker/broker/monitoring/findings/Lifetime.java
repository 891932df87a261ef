package dev.natsbroker.broker.monitoring.findings;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The validity of a certificate or a JWT. Its end is announced in proportion to its length, later than the usual tools renew it: they do so when
 * a half or a third is left.
 */
record Lifetime(Instant start, Instant end) {
    private static final Duration WARNING_MAX = Duration.ofDays(30);
    private static final Duration PROBLEM_MAX = Duration.ofDays(7);

    static Lifetime of(X509Certificate certificate) {
        return new Lifetime(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Null while the end is far. */
    @Nullable
    FindingSeverity severityAt(Instant now) {
        if (!now.isBefore(before(20, PROBLEM_MAX))) {
            return FindingSeverity.PROBLEM;
        }
        return now.isBefore(announced()) ? null : FindingSeverity.WARNING;
    }

    Instant announced() {
        return before(5, WARNING_MAX);
    }

    /** How a title ends. */
    String phraseAt(Instant now) {
        return now.isBefore(end) ? "expires in " + Phrases.time(Duration.between(now, end)) : "has expired";
    }

    private Instant before(int fraction, Duration max) {
        Duration share = Duration.ofSeconds(Math.max(0, end.getEpochSecond() - start.getEpochSecond()) / fraction);
        return end.minus(share.compareTo(max) < 0 ? share : max);
    }
}
