package dev.natsbroker.broker.jetstream.journal;

import java.time.Duration;

/**
 * When an entry counts as durable.
 *
 * @param interval how long written entries may stay unsynced; zero means that an entry is durable only after an fsync
 */
public record SyncPolicy(Duration interval) {
    /** Entries are durable after an fsync, and survive a power loss. */
    public static final SyncPolicy ALWAYS = new SyncPolicy(Duration.ZERO);

    /** Checks the interval. */
    public SyncPolicy {
        if (interval.isNegative()) {
            throw new IllegalArgumentException("The sync interval is " + interval + ": it must not be negative");
        }
    }

    /**
     * Entries are durable when they were handed to the operating system, which writes them out every {@code interval}: a killed process loses
     * nothing, a power loss the last interval.
     */
    public static SyncPolicy every(Duration interval) {
        return new SyncPolicy(interval);
    }

    boolean isAlways() {
        return interval.isZero();
    }
}
