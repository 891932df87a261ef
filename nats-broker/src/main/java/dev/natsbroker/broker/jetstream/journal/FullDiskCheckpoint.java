package dev.natsbroker.broker.jetstream.journal;

/** A checkpoint that replaces the entries for which the journal has no space. They are set aside until it ends. Owned by the lane. */
record FullDiskCheckpoint(
        JournalStatus status, GroupCommit group, PendingBlock pendingBlock, Checkpointer checkpointer) {
    /** Begins, unless a sync or another checkpoint has to end first; returns whether one is running. */
    boolean begin() {
        if (status.isClosed()) {
            return false;
        }
        if (!group.isRunning() && !status.hasFailed()) {
            if (!checkpointer.isRunning()) {
                checkpointer.logAll();
                pendingBlock.cut();
            }
            checkpointer.replaceJournal();
        }
        return checkpointer.replacesJournal();
    }

    /** Discards the entries that it has made durable. */
    void succeeded() {
        pendingBlock.dropCut();
        group.coveredUpTo(checkpointer.finished());
    }

    /** Makes the entries pending again after the checkpoint ran out of space too; false if they are too many to keep in memory. */
    boolean failed() {
        return pendingBlock.rejoin();
    }
}
