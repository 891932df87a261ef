package dev.natsbroker.broker.jetstream.journal;

/**
 * The statistics of a journal. Immutable.
 *
 * @param syncs the number of syncs
 * @param syncNanos their total duration, including the writes that they performed
 * @param longestSyncNanos the duration of the longest sync
 * @param waitingBytes bytes of entries that are not durable yet
 * @param overloaded whether checkpoints or the disk cannot keep up, or the disk is full
 * @param full whether the disk is full
 */
public record JournalFigures(
        long syncs, long syncNanos, long longestSyncNanos, long waitingBytes, boolean overloaded, boolean full) {
    /** The statistics of a lane that has no journal. */
    public static final JournalFigures NONE = new JournalFigures(0, 0, 0, 0, false, false);

    /** Combines the statistics of two journals. */
    public JournalFigures plus(JournalFigures other) {
        return new JournalFigures(
                syncs + other.syncs,
                syncNanos + other.syncNanos,
                Math.max(longestSyncNanos, other.longestSyncNanos),
                waitingBytes + other.waitingBytes,
                overloaded || other.overloaded,
                full || other.full);
    }
}
