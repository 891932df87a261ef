package dev.natsbroker.broker.jetstream.journal;

/** A checkpoint in the place of what the journal has no space for: what was gathered stands apart until it has ended. Owned by the lane. */
final class FullDiskCheckpoint {
    private final JournalCore journal;
    private final GroupCommit group;
    private final PendingBlock pendingBlock;
    private final Checkpointer checkpointer;

    FullDiskCheckpoint(JournalCore journal, GroupCommit group, PendingBlock pendingBlock, Checkpointer checkpointer) {
        this.journal = journal;
        this.group = group;
        this.pendingBlock = pendingBlock;
        this.checkpointer = checkpointer;
    }

    /** Begins, unless a force or another checkpoint has to end first; whether one runs. */
    boolean begin() {
        if (!group.isRunning() && !journal.hasFailed()) {
            if (!checkpointer.isRunning()) {
                checkpointer.logAll();
                pendingBlock.cut();
            }
            checkpointer.standIn(journal.position());
        }
        return checkpointer.standsIn();
    }

    /** It holds everything up to {@code position}. */
    void succeeded(long position) {
        pendingBlock.dropCut();
        group.coveredUpTo(position);
    }

    /** It found no space either; returns whether so much may wait in memory. */
    boolean failed() {
        return pendingBlock.rejoin();
    }
}
