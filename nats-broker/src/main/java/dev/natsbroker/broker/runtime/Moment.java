package dev.natsbroker.broker.runtime;

import java.time.Duration;
import java.time.Instant;

/**
 * A point in time on both clocks, so that the elapsed time is unaffected by later jumps of the wall clock.
 *
 * @param date the wall-clock reading
 * @param nanoTime the monotonic clock reading
 */
public record Moment(Instant date, long nanoTime) {
    /** Smaller differences do not cause the date to be recomputed. */
    private static final long TOLERANCE_MILLIS = 1_000;

    /** Returns the current moment. */
    public static Moment now(BrokerClock clock) {
        return new Moment(clock.now(), clock.nanoTime());
    }

    /** The time from this moment to a later one. */
    public Duration until(Moment later) {
        return Duration.ofNanos(Math.max(0, later.nanoTime - nanoTime));
    }

    /** The date of this moment according to the wall clock at {@code now}; differs from the recorded date if the clock has jumped since. */
    public Instant dateAt(Moment now) {
        Instant counted = now.date.minus(until(now));
        return Math.abs(counted.toEpochMilli() - date.toEpochMilli()) < TOLERANCE_MILLIS ? date : counted;
    }
}
