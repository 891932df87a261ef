package dev.natsbroker.broker.jetstream.store;

/**
 * Appends and removes the messages of a {@link StreamStore}, each in constant time. The store logs each change in its journal, if it has
 * one, before it applies it. Called on the stream's lane.
 */
public interface WritableStore extends ReadableStore {
    /**
     * Appends a message with sequence last + 1.
     *
     * @throws StoreFullException if the disk is full; nothing has changed then
     */
    void append(NewMessage message);

    /**
     * Begins an atomic group of changes, up to {@link #endGroup}: after a crash either all of them are present or none. Groups do not nest,
     * and end within the same lane task.
     */
    default void beginGroup() {}

    /** Ends the group. To wait for one of its changes, wait for the {@link #position} after this call. */
    default void endGroup() {}

    /**
     * Advances the last sequence to {@code sequence} without storing: for messages without interest, gaps of a mirror, and a configured first
     * sequence. Nothing happens if the sequence is not after the last.
     *
     * @param timeNanos becomes the last time, unless it is 0
     */
    void skipTo(long sequence, long timeNanos);

    /**
     * Removes one message.
     *
     * @param erase whether its bytes are overwritten as soon as possible
     * @return whether it existed
     */
    boolean remove(long sequence, boolean erase);

    /** How often it has erased messages since it was opened. */
    long erasures();

    /** Erases what the store's files still hold of the removed messages in a range, {@code to} inclusive. */
    default void eraseRemoved(long from, long to) {}

    /**
     * Removes the messages that match {@code filter} and have a sequence below {@code belowSequence}, all but the last {@code keep} of them.
     * With filter {@code ">"} and a {@code belowSequence} beyond last + 1, the store continues at that sequence.
     *
     * @return how many were removed
     */
    default long purge(byte[] filter, long belowSequence, long keep) {
        Purge purge = beginPurge(filter, belowSequence, keep);
        IncrementalTask.finish(purge);
        return purge.removed();
    }

    /**
     * Starts an incremental purge, without running its first step. Messages stored from now on are not affected; after a crash the purge may
     * be complete, partial or not started. The {@link RemovalListener} is notified at its end.
     */
    Purge beginPurge(byte[] filter, long belowSequence, long keep);

    /** The journal position after the last change; 0 without a journal. */
    long position();

    /** Whether the store rejects all writes because one has failed. */
    default boolean hasFailed() {
        return false;
    }
}
