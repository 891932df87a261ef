package dev.natsbroker.broker.jetstream.journal;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A log that several streams of a lane share: the local {@link Journal}, or a replicated log. Every method is called on the lane.
 *
 * <p>Lifecycle of an entry: {@link #append} buffers it; {@link #commit} at the end of the lane's batch submits all buffered entries; the
 * {@link LogListener} is notified when it is durable, or is known never to become so. Until then, changes applied to a stream stay invisible
 * to clients.
 */
public interface SharedLog extends CommandLog {
    /** The position up to which entries are durable: they survive a power loss (with a sync interval: a kill of the process). */
    long durablePosition();

    /**
     * Writes what was appended. Called at the end of each batch.
     *
     * @param awaited whether a client waits for it; if not, the log may delay making it durable
     */
    void commit(boolean awaited);

    /** Makes the entries appended so far count as durable only when they are synced, even with a sync interval, and checkpoints them soon. */
    default void requireSync() {}

    /** Whether publishers should be slowed down, because the log or its checkpoints do not keep up. */
    boolean isOverloaded();

    /** Whether it is certain that no other server has taken over the log. If not, check again once {@link #position} is durable. */
    default boolean claimLease() {
        return true;
    }

    /** Includes {@code asset} in checkpoints. */
    void register(JournaledAsset asset);

    /**
     * Removes a deleted asset from checkpoints. Called before its files are closed or deleted: failures of its work in a running checkpoint
     * are ignored from then on, and neither {@code done} nor {@code abandoned} is called. Work that runs at this moment may still write.
     */
    void unregister(JournaledAsset asset);

    /** A file of the log that was deleted, moved or replaced while it is in use, or null. Asks the file system. */
    default @Nullable Path displacedFile() {
        return null;
    }

    /** Fails the log for a cause that its owner has found, unless it has failed before. A replicated log learns of it by {@link #assetFailed}. */
    default void fail(String operation, Throwable cause) {
        assetFailed(cause);
    }

    /** The log's statistics. */
    JournalFigures figures();

    /**
     * Makes everything durable if possible, closes the log and calls {@code whenClosed} on the lane. After that nothing of the log touches
     * the files of its assets. No more may be appended.
     */
    void close(Runnable whenClosed);
}
