package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import org.jspecify.annotations.Nullable;

/**
 * The log to which a stream writes its changes ("effects") before it applies them. Owned by one lane. {@link SharedLog} is the lane's view of
 * the same log.
 */
public interface CommandLog {
    /**
     * Appends one effect of {@code asset}. Copies the bytes.
     *
     * @param asset the id of the stream that the effect belongs to
     * @param type a type that the asset's {@link JournaledAsset#replay} understands
     * @return the position after the entry
     * @throws JournalFailedException if the log accepts no more entries; nothing is appended then
     */
    long append(long asset, byte type, byte[] bytes, int offset, int length);

    /** The position after the last entry. */
    long position();

    /**
     * For a log with replicas, the position before the block that is being written or applied. All entries of a block are those of one leader. -1
     * for any other log.
     */
    default long blockStart() {
        return -1;
    }

    /** The files in which the log keeps large records, and which its streams share; null if it has none. */
    default @Nullable BlobFiles blobs() {
        return null;
    }

    /** Whether the disk is currently full, so that callers should reject what they can. */
    default boolean isFull() {
        return false;
    }

    /** Notifies the log that the stores beside it have no space, so that it releases what it can. */
    default void lackSpace(DiskFullException cause) {}

    /** Why the log {@linkplain #hasFailed has failed} or {@linkplain #isFull is full}; null if that is unknown, or the device is simply full. */
    default @Nullable Throwable writeError() {
        return null;
    }

    /**
     * Notifies the log that the entries so far may hold a message that must not stay in any file. It soon checkpoints its assets, and then deletes
     * these entries from the disk.
     */
    default void eraseEntries() {}

    /** Asks for a checkpoint soon, because it would free space. */
    default void requestCheckpoint() {}

    /** Whether every {@link #append} fails from now on. */
    default boolean hasFailed() {
        return false;
    }

    /** Notifies the log that a store has failed and accepts no more changes. Any thread may call it. */
    default void assetFailed(Throwable cause) {}

    /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
    default void caught(Throwable failure) {}

    /** Whether other servers hold replicas of the stores. If so, a store does not discard damaged data but marks it as missing, to be repaired. */
    default boolean hasReplicas() {
        return false;
    }

    /**
     * Notifies a log with replicas that a store in use has found damage.
     *
     * @param isInGroup whether an atomic group of changes is partly applied
     */
    default void assetDamaged(long asset, boolean isInGroup) {}
}
