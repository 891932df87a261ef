package dev.natsbroker.broker.jetstream.journal;

/**
 * A log that several streams of a lane share: the local {@link Journal}, or a replicated log. Every method is called on the lane.
 *
 * <p>Life of an entry: {@link #append} gathers it; {@link #commit} at the end of the lane's batch sends everything gathered on its way; the
 * {@link LogListener} is notified when it is durable, or when it is known that it will not be. What was applied to a stream stays invisible
 * to clients until then.
 */
public interface SharedLog extends CommandLog {
    /** Up to where entries are durable: they survive a loss of power (with a sync interval: a kill of the process). */
    long durablePosition();

    /**
     * Writes what was appended. Called at the end of each batch.
     *
     * @param awaited whether a client waits for it; if not, the log may delay making it durable
     */
    void commit(boolean awaited);

    /** Whether publishers should be slowed down, because the log or its checkpoints do not keep up. */
    boolean isOverloaded();

    /** Whether it is sure that no other server has taken over the log. If not, it is worth asking again once {@link #position} is durable. */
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

    /** The log's statistics. */
    JournalFigures figures();

    /**
     * Makes everything durable if possible, closes the log and calls {@code whenClosed} on the lane. After that nothing of the log touches
     * the files of its assets. No more may be appended.
     */
    void close(Runnable whenClosed);
}
