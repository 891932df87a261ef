package dev.natsbroker.broker.monitoring.findings;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The use of one limit.
 *
 * @param name what is limited, as it follows "its"
 * @param limit not positive if there is none
 */
record Quota(String name, long used, long limit, boolean isBytes) {
    private static final int WARNING_PERCENT = 80;
    private static final int PROBLEM_PERCENT = 95;
    private static final Duration LITTLE_TIME = Duration.ofHours(4);

    static Quota ofBytes(String name, long used, long limit) {
        return new Quota(name, used, limit, true);
    }

    static Quota ofCount(String name, long used, long limit) {
        return new Quota(name, used, limit, false);
    }

    static boolean isLittle(@Nullable Duration timeLeft) {
        return timeLeft != null && timeLeft.compareTo(LITTLE_TIME) < 0;
    }

    /** For a limit whose refusals are not recorded, so that being next to it is a problem. */
    Optional<Finding> judge(Affected owner, FindingKind kind) {
        FindingSeverity severity = percent() < PROBLEM_PERCENT ? FindingSeverity.WARNING : FindingSeverity.PROBLEM;
        return percent() < WARNING_PERCENT
                ? Optional.empty()
                : Optional.of(owner.part(name).finding(severity, kind, uses()).because(usage(null)));
    }

    /** For storage: a problem while messages are refused, and a warning while little space or time is left. */
    Optional<Finding> judge(
            Affected owner, FindingKind kind, @Nullable Instant refusingSince, @Nullable Duration timeLeft) {
        Affected about = owner.part(name);
        if (refusingSince != null) {
            return Optional.of(about.problem(kind, "refuses messages because its " + name + " is full")
                    .because(usage(null))
                    .since(refusingSince));
        }
        return percent() < WARNING_PERCENT && !isLittle(timeLeft)
                ? Optional.empty()
                : Optional.of(about.warning(kind, uses()).because(usage(timeLeft)));
    }

    /** The figures, and the time that is left if there is one. */
    String usage(@Nullable Duration timeLeft) {
        return text(used) + " of " + text(limit) + " are used."
                + (timeLeft == null
                        ? ""
                        : " At the current growth rate, it is full in " + Phrases.time(timeLeft) + '.');
    }

    private String uses() {
        return "uses " + percent() + "% of its " + name;
    }

    private long percent() {
        return limit > 0 ? (long) (100.0 * used / limit) : 0;
    }

    private String text(long value) {
        return isBytes ? Phrases.size(value) : Phrases.number(value);
    }
}
