package dev.natsbroker.broker.replication.ratis;

import java.time.Duration;

/**
 * Sizes and timeouts of replicated logs. A wait for another member is given in tenths of the election timeout. Periodic work is given in ticks,
 * which do not grow with it: a leader's heartbeats have to satisfy a follower with a shorter timeout.
 *
 * @param electionTimeout about how long a follower waits for a silent leader
 * @param segmentBytes the size at which a log starts a new segment
 * @param tailBytes how much log is retained before a checkpoint for a lagging replica, so that a short outage needs no copy
 */
public record Tuning(Duration electionTimeout, int segmentBytes, long tailBytes) {

    /** The production values. */
    public static final Tuning DEFAULT = new Tuning(Duration.ofSeconds(1), 8 << 20, 128 << 20);

    private static final int TENTHS = 10;
    private static final long TICK_NANOS_MAX = DEFAULT.timeoutNanos(1);

    /** Returns a copy with another election timeout. */
    public Tuning withElectionTimeout(Duration timeout) {
        return new Tuning(timeout, segmentBytes, tailBytes);
    }

    long nanos(int ticks) {
        return Math.min(timeoutNanos(1), TICK_NANOS_MAX) * ticks;
    }

    long timeoutNanos(int tenths) {
        return electionTimeout.toNanos() / TENTHS * tenths;
    }

    long timeoutTicks(int tenths) {
        return timeoutNanos(tenths) / nanos(1);
    }

    /** The longest lease that a replica grants or holds. */
    long leaseNanos() {
        return timeoutNanos(RatisSettings.LEASE_TENTHS);
    }
}
