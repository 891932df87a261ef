package dev.natsbroker.broker.replication.ratis;

import java.time.Duration;

/**
 * Sizes and time-outs of replicated logs.
 *
 * @param tick the unit of all time-outs: a heartbeat after 2, an election timeout of 9 to 12 that Ratis looks at as often, the end of a leader without quorum after 15
 * @param segmentBytes after how many bytes a log begins its next file
 * @param tailBytes how much log is kept before a checkpoint for a replica that lacks it, so that a short absence needs no copy
 */
public record Tuning(Duration tick, int segmentBytes, long tailBytes) {

    /** What a server uses. */
    public static final Tuning DEFAULT = new Tuning(Duration.ofMillis(100), 8 << 20, 128 << 20);

    /** The same with a tick that makes the election timeout about {@code timeout}. */
    public Tuning withElectionTimeout(Duration timeout) {
        return new Tuning(timeout.dividedBy(10), segmentBytes, tailBytes);
    }

    long nanos(int ticks) {
        return tick.toNanos() * ticks;
    }
}
