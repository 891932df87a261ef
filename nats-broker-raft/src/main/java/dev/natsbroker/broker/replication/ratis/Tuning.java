package dev.natsbroker.broker.replication.ratis;

import java.time.Duration;

/**
 * Sizes and timeouts of replicated logs.
 *
 * @param tick the unit of all timeouts: a heartbeat after 2, an election timeout of 9 to 12 that Ratis checks at the same interval, and the
 *     step-down of a leader without quorum after 15
 * @param segmentBytes the size at which a log starts a new segment
 * @param tailBytes how much log is retained before a checkpoint for a lagging replica, so that a short outage needs no copy
 */
public record Tuning(Duration tick, int segmentBytes, long tailBytes) {

    /** The production values. */
    public static final Tuning DEFAULT = new Tuning(Duration.ofMillis(100), 8 << 20, 128 << 20);

    /** Returns a copy whose tick gives an election timeout of about {@code timeout}. */
    public Tuning withElectionTimeout(Duration timeout) {
        return new Tuning(timeout.dividedBy(10), segmentBytes, tailBytes);
    }

    long nanos(int ticks) {
        return tick.toNanos() * ticks;
    }
}
