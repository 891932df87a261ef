package dev.natsbroker.broker.jetstream.engine.log;

/** The state of a replicated log, which commits block by block, as {@link LogScheduler} needs it. Called on the lane. */
public interface LogWindow {
    /** Whether several streams have written lately. */
    boolean isShared();

    /** Whether the current block is large enough to be sent without waiting for the one before it. */
    boolean isBlockFull();

    /** The position at which that block begins. */
    long blockStart();

    /** Whether so much is uncommitted that publishers have to pause. */
    boolean isOverloaded();
}
