package dev.natsbroker.broker.jetstream.journal;

import org.jspecify.annotations.Nullable;

/**
 * The statistics of a journal. Immutable.
 *
 * @param syncs the number of syncs
 * @param syncNanos their total duration, including the writes that they performed
 * @param longestSyncNanos the duration of the longest sync
 * @param waitingBytes bytes of entries that are not durable yet
 * @param overloaded whether checkpoints or the disk cannot keep up, or the disk is full
 * @param full whether the disk is full
 * @param writeError why it counts as full, such as a quota; null if the device is full, or has space
 */
public record JournalFigures(
        long syncs,
        long syncNanos,
        long longestSyncNanos,
        long waitingBytes,
        boolean overloaded,
        boolean full,
        @Nullable Throwable writeError) {
    /** The statistics of a lane that has no journal. */
    public static final JournalFigures NONE = new JournalFigures(0, 0, 0, 0, false, false);

    public JournalFigures(
            long syncs, long syncNanos, long longestSyncNanos, long waitingBytes, boolean overloaded, boolean full) {
        this(syncs, syncNanos, longestSyncNanos, waitingBytes, overloaded, full, null);
    }

    /** Combines the statistics of two journals. */
    public JournalFigures plus(JournalFigures other) {
        return new JournalFigures(
                syncs + other.syncs,
                syncNanos + other.syncNanos,
                Math.max(longestSyncNanos, other.longestSyncNanos),
                waitingBytes + other.waitingBytes,
                overloaded || other.overloaded,
                full || other.full,
                writeError != null ? writeError : other.writeError);
    }
}
