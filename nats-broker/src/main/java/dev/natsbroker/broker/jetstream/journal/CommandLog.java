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
    default void lackSpace() {}

    /** Whether every {@link #append} fails from now on. */
    default boolean hasFailed() {
        return false;
    }

    /** Notifies the log that a store has failed and takes no more changes. Any thread may call it. */
    default void assetFailed(Throwable cause) {}

    /** Whether other servers hold the same stores. A store then gives up nothing that is damaged: it notes it as missing, to be repaired. */
    default boolean hasReplicas() {
        return false;
    }

    /**
     * Notifies a log with replicas that a store in use has found damage.
     *
     * @param isInGroup whether changes are half done that belong together
     */
    default void assetDamaged(long asset, boolean isInGroup) {}
}
