package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;

/**
 * Recovers from a full disk: deletes the spare files and the store's {@link SpaceReserve} if a write or a checkpoint needs their space, and
 * runs checkpoints, which free the space of deleted messages. The disk counts as full until the reserve is restored. Owned by the lane.
 */
final class FullDisk {
    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final SpaceStatus space;
    private final FileRecycler recycler;
    private final Checkpointer checkpointer;
    private final FullDiskCheckpoint replacement;
    private final Runnable checkpoint;
    private final DelayedTask retry;

    /** Whether a checkpoint was requested because the preallocated space is running out. */
    private boolean hurried;

    /** Whether a {@link FullDiskCheckpoint} is to begin. */
    private boolean replacementDue;

    /** Whether the last one found no space either, so that the next waits for the retry. */
    private boolean replacementFailed;

    /** How many have failed in a row. The first may only have been ahead of another lane that frees space. */
    private int failedReplacements;

    /** @param checkpoint commits, and begins an ordinary checkpoint */
    FullDisk(
            JournalSetup setup,
            JournalStatus status,
            JournalFiles files,
            SpaceStatus space,
            FileRecycler recycler,
            Checkpointer checkpointer,
            FullDiskCheckpoint replacement,
            Runnable checkpoint) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.space = space;
        this.recycler = recycler;
        this.checkpointer = checkpointer;
        this.replacement = replacement;
        this.checkpoint = checkpoint;
        this.retry = new DelayedTask(setup.lane(), this::retry);
    }

    /**
     * Handles a journal that is out of space. The pending entries wait and nothing can overtake them, not even a purge. So a checkpoint
     * replaces them, which needs little space: most of them are already in the streams' files.
     */
    void journalLacksSpace() {
        space.journalLacksSpace();
        retryLater();
        if (!replacementDue && !replacementFailed) {
            requestReplacement();
        }
    }

    private void requestReplacement() {
        replacementDue = true;
        if (!freeSpace(this::replaceJournalIfDue)) {
            setup.lane().execute(this::replaceJournalIfDue); // later: the lane may be in the middle of a change
        }
    }

    /** Begins the checkpoint that is due. If a sync or another checkpoint is running, this is called again at its end. */
    void replaceJournalIfDue() {
        if (replacementDue && (!space.isJournalFull() || status.hasFailed() || replacement.begin())) {
            replacementDue = false;
        }
    }

    /** Called when every entry has been placed in a file. */
    void journalHasSpace() {
        space.journalHasSpace();
        if (space.isFull()) {
            retryLater();
            expediteIfSpaceIsShort();
        }
    }

    /** Small entries still fit into the preallocated space; a checkpoint lets them reuse it. */
    private void expediteIfSpaceIsShort() {
        JournalFile current = files.current();
        long ahead = setup.share().zerosAhead(0);
        if (!hurried && current != null && current.writtenTo() - current.offset() < ahead / 2) {
            hurried = true;
            setup.lane().execute(() -> {
                if (status.isActive()) {
                    checkpoint.run();
                }
            });
        }
    }

    void retryLater() {
        retry.schedule(setup.options().retryDelay());
    }

    private void retry() {
        hurried = false;
        replacementFailed = false;
        if (!status.isActive() || !space.isFull()) {
            return;
        }
        if (space.isJournalFull()) {
            requestReplacement();
            retryLater();
        } else if (checkpointer.isWanted()) {
            checkpoint.run();
        } else {
            restoreReserve();
        }
    }

    void checkpointDone(boolean success) {
        hurried &= !success; // one that found no space is not repeated at once
        replacementFailed = !success && !checkpointer.isWorthRepeating();
        if (success) {
            failedReplacements = 0;
        } else if (replacementFailed && space.isJournalFull() && ++failedReplacements > 1) {
            setup.listener().stalled();
        }
        if (!status.isActive() || success && !space.isFull()) {
            return;
        }
        if (space.isJournalFull()) {
            if (!replacementFailed) {
                requestReplacement();
            }
            retryLater();
        } else if (success) {
            restoreReserve();
        } else if (checkpointer.lackedSpaceToFree()) {
            freeSpace(checkpoint);
        }
    }

    /** Deletes the surplus spares and the reserve. Returns whether there was a reserve; if so, {@code then} runs after its deletion. */
    private boolean freeSpace(Runnable then) {
        recycler.dropSurplus();
        boolean hasReserve = !status.hasFailed() && setup.reserve().announceGivingUp();
        if (hasReserve) {
            setup.sync().executeAside(() -> {
                try {
                    setup.reserve().giveUp();
                    setup.lane().execute(then);
                } catch (IOException e) {
                    status.failFromSync("deletion of the reserve", e);
                }
            });
        }
        return hasReserve;
    }

    /** Restores the reserve, the last step after the stores have written everything. */
    private void restoreReserve() {
        space.storesHaveSpace();
        setup.sync().executeAside(() -> {
            boolean isRestored = setup.reserve().restore();
            setup.lane().execute(() -> {
                if (isRestored && status.isActive()) {
                    space.reserveRestored();
                }
            });
        });
    }
}
