package dev.natsbroker.broker.jetstream.journal;

/**
 * Where a stream writes its changes ("effects") before it applies them. Owned by one lane. {@link SharedLog} is the same log as the lane
 * sees it.
 */
public interface CommandLog {
    /**
     * Appends one effect of {@code asset}. Copies the bytes.
     *
     * @param asset the number of the stream that the effect belongs to
     * @param type a type that the asset's {@link JournaledAsset#replay} understands
     * @return the position after the entry
     * @throws JournalFailedException if the log takes no more entries; nothing is appended then
     */
    long append(long asset, byte type, byte[] bytes, int offset, int length);

    /** The position after the last entry. */
    long position();

    /** Whether there is no space at the moment, so that callers should refuse what they can. */
    default boolean isFull() {
        return false;
    }

    /** Notifies the log that the stores beside it have no space, so that it releases what it can. */
    default void lackRoom() {}

    /** Whether every {@link #append} fails from now on. */
    default boolean hasFailed() {
        return false;
    }

    /** Notifies the log that a store has failed and takes no more changes. Any thread may call it. */
    default void assetFailed(Throwable cause) {}

    /**
     * Notifies the log that a store has found damage, before the store gives up what is hit. A log whose assets have sound copies elsewhere
     * throws, so that nobody sees the loss.
     */
    default void assetDamaged(String finding) {}
}
