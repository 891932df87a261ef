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

    /** Whether another server may lead by now, so that what is logged would be lost. If so, a commit or the end of the term will follow. */
    boolean isInDoubt();
}
