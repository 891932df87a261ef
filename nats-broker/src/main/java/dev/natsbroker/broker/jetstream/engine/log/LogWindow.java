package dev.natsbroker.broker.jetstream.engine.log;

/** What {@link LogScheduler} has to know of a replicated log, which is committed block by block. Called on the lane. */
public interface LogWindow {
    /** Whether several streams have written lately. */
    boolean isShared();

    /** Whether the block that is being gathered is large enough to be sent without waiting for the one before it. */
    boolean isBlockFull();

    /** The position at which that block begins. */
    long blockStart();

    /** Whether so much is uncommitted that publishers have to pause. */
    boolean isOverloaded();
}
