package dev.natsbroker.broker.jetstream.journal;

/** Receives the events of a {@link SharedLog}, on its lane. Must not call {@link SharedLog#commit}. */
public interface LogListener {
    /**
     * Everything up to {@code position} is durable now. May be called from within
     * {@link SharedLog#commit}.
     */
    void durable(long position);

    /**
     * The log accepts no more entries, and pending entries will not become durable: the state of the disk is
     * unknown. Called once.
     */
    void failed(JournalFailedException failure);

    /** See {@link dev.natsbroker.broker.runtime.ServerLog#caught}. Any thread. */
    default void caught(Throwable failure) {}

    /** The entries so far are about to be written, perhaps in the middle of a batch: the last chance to append what belongs to them. */
    default void beforeWrite() {}

    /** The block is full. Returns whether it should grow a little instead of ending, because entries are yet to follow that belong into it. */
    default boolean extendsFullBlock() {
        return false;
    }

    /** The pending entries have no space, not even in a checkpoint. They become durable when there is some. Repeated until then. */
    default void stalled() {}

    /** The disk has become full, so that messages are rejected, or has space again. */
    default void full(boolean full) {}
}
