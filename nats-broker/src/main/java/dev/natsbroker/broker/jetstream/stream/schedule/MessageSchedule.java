package dev.natsbroker.broker.jetstream.stream.schedule;

import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.text.GoDuration;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRulesProvider;
import org.jspecify.annotations.Nullable;

/**
 * When a scheduled message fires: the value of {@code Nats-Schedule} (ADR-51). Immutable.
 *
 * @param at the time of a one-shot schedule, or null
 * @param everyNanos the interval, or 0
 * @param cron the pattern, or null
 * @param zone the time zone of the pattern
 */
record MessageSchedule(
        @Nullable Instant at, long everyNanos, @Nullable CronExpression cron, ZoneId zone) {
    /** The result of {@link #next} if the schedule never fires. */
    static final long NEVER = Long.MAX_VALUE;

    private static final String AT = "@at ";
    private static final String EVERY = "@every ";
    private static final long SECOND_NANOS = 1_000_000_000L;

    /**
     * Parses a schedule; null if {@code pattern} is malformed.
     *
     * @param zone from {@code Nats-Schedule-Time-Zone}, or null if that is absent; only six-field patterns may have one
     */
    static @Nullable MessageSchedule parse(String pattern, @Nullable ZoneId zone) {
        if (pattern.startsWith(AT)) {
            return zone == null ? once(pattern.substring(AT.length())) : null;
        }
        if (pattern.startsWith(EVERY)) {
            return zone == null ? every(pattern.substring(EVERY.length())) : null;
        }
        CronExpression cron = CronExpression.parse(expand(pattern));
        return cron == null ? null : new MessageSchedule(null, 0, cron, zone == null ? ZoneOffset.UTC : zone);
    }

    private static @Nullable MessageSchedule once(String time) {
        try {
            return new MessageSchedule(GoTime.parse(time), 0, null, ZoneOffset.UTC);
        } catch (GoJsonException e) {
            return null;
        }
    }

    private static @Nullable MessageSchedule every(String interval) {
        try {
            long nanos = GoDuration.parse(interval).toNanos();
            return nanos >= SECOND_NANOS ? new MessageSchedule(null, nanos, null, ZoneOffset.UTC) : null;
        } catch (IllegalArgumentException noDuration) {
            return null;
        }
    }

    private static String expand(String pattern) {
        return switch (pattern) {
            case "@yearly", "@annually" -> "0 0 0 1 1 *";
            case "@monthly" -> "0 0 0 1 * *";
            case "@weekly" -> "0 0 0 * * 0";
            case "@daily", "@midnight" -> "0 0 0 * * *";
            case "@hourly" -> "0 0 * * * *";
            default -> pattern;
        };
    }

    /** The IANA time zone with that name, or null if there is none. */
    static @Nullable ZoneId zone(String name) {
        try {
            return switch (name) {
                case "UTC" -> ZoneOffset.UTC;
                case "Local" -> ZoneId.systemDefault();
                case "EST", "MST", "HST" -> ZoneId.of(name, ZoneId.SHORT_IDS);
                default -> ZoneRulesProvider.getAvailableZoneIds().contains(name) ? ZoneId.of(name) : null;
            };
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Whether it fires more than once. */
    boolean repeats() {
        return at == null;
    }

    /**
     * The next firing time after {@code fromNanos}. Times in the past are skipped, so that a schedule fires only once however many were missed
     * while the server was down. Times are nanoseconds since the epoch; {@link #NEVER} if there is none.
     */
    long next(long fromNanos, long nowNanos) {
        Instant once = at;
        if (once != null) {
            return nanos(once);
        }
        long next = following(fromNanos);
        return next < nowNanos ? following(round(nowNanos)) : next;
    }

    /**
     * Adjusts the firing time {@code dueNanos} after the wall clock was stepped forward by {@code movedNanos}: an interval is relative,
     * everything else absolute. The result is never later than that of a schedule that starts now.
     */
    long afterClockSet(long dueNanos, long movedNanos, long nowNanos) {
        if (at != null) {
            return dueNanos;
        }
        if (cron != null) {
            return Math.min(dueNanos, next(nowNanos, nowNanos));
        }
        long due = dueNanos + movedNanos;
        return due - nowNanos > everyNanos + SECOND_NANOS ? nowNanos + everyNanos : due;
    }

    private long following(long fromNanos) {
        CronExpression pattern = cron;
        if (pattern == null) {
            long from = round(fromNanos);
            return everyNanos > NEVER - from ? NEVER : from + everyNanos;
        }
        Instant next = pattern.next(Instant.ofEpochSecond(0, fromNanos), zone);
        return next == null ? NEVER : nanos(next);
    }

    private static long round(long nanos) {
        return Math.floorDiv(nanos + SECOND_NANOS / 2, SECOND_NANOS) * SECOND_NANOS;
    }

    private static long nanos(Instant time) {
        try {
            return Math.addExact(Math.multiplyExact(time.getEpochSecond(), SECOND_NANOS), time.getNano());
        } catch (ArithmeticException e) {
            return time.getEpochSecond() < 0 ? Long.MIN_VALUE : NEVER;
        }
    }
}
