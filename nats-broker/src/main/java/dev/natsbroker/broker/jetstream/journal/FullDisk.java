package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;

/**
 * What a journal does about a full disk: it refuses what can be refused, deletes its spare files and the store's {@link SpaceReserve} if a
 * write or a checkpoint needs them, makes checkpoints, which release the space of deleted messages, and is full no more when it has got the reserve
 * back. Owned by the lane.
 */
final class FullDisk {
    private final JournalCore journal;
    private final SpaceReserve reserve;
    private final Preallocation zeroAhead;
    private final FileRecycler recycler;
    private final Checkpointer checkpointer;
    private final LogListener listener;
    private boolean roomless;
    private boolean storesLackSpace;
    private boolean retrySet;
    private boolean hurried;
    private boolean told;
    /** Whether a checkpoint is to take the place of the journal. */
    private boolean standInDue;
    /** Whether the last checkpoint in the place of the journal found no space either: the next one waits a little. */
    private boolean standInFailed;

    FullDisk(
            JournalCore journal,
            SpaceReserve reserve,
            Preallocation zeroAhead,
            FileRecycler recycler,
            Checkpointer checkpointer,
            LogListener listener) {
        this.listener = listener;
        this.journal = journal;
        this.reserve = reserve;
        this.zeroAhead = zeroAhead;
        this.recycler = recycler;
        this.checkpointer = checkpointer;
    }

    /** Whether there is no space at the moment. */
    boolean lasts() {
        return roomless || storesLackSpace || zeroAhead.isRefused() || reserve.isMissing();
    }

    /** Whether what was gathered waits for a checkpoint in its place. */
    boolean holdsUp() {
        return roomless;
    }

    private void tell() {
        if (told != lasts()) {
            told = !told;
            listener.full(told);
        }
    }

    /** The streams' files found no space. */
    void storesLackSpace() {
        storesLackSpace = true;
        tell();
    }

    /**
     * The journal itself found no space: what was gathered waits, and nothing could overtake it, not even a purge. So a checkpoint takes
     * its place, which needs little space: most of what waits stands in the streams' files already.
     */
    void journalLacksSpace() {
        roomless = true;
        zeroAhead.pause();
        tell();
        lookAgainLater();
        if (!standInDue && !standInFailed) {
            wantStandIn();
        }
    }

    private void wantStandIn() {
        standInDue = true;
        if (!giveSpace(this::standIn)) {
            journal.lane().execute(this::standIn); // later: the lane may be in the middle of a change
        }
    }

    /** Makes the checkpoint that is due; if a force or another one runs, this is called again at its end. */
    void standIn() {
        if (standInDue && (!roomless || journal.hasFailed() || journal.standIn())) {
            standInDue = false;
        }
    }

    /** Everything that was appended has its place, or is about to be written there. */
    void journalHasSpace() {
        roomless = false;
        if (lasts()) {
            lookAgainLater();
            hurryIfSpaceIsShort();
        }
    }

    /** Small effects still fit into preallocated space; a checkpoint lets them use it again. */
    private void hurryIfSpaceIsShort() {
        JournalFile current = journal.currentFile();
        long ahead = Preallocation.ahead(journal.options());
        if (!hurried && current != null && current.writtenTo() - current.offset() < ahead / 2) {
            hurried = true;
            journal.lane().execute(() -> {
                if (!isOver()) {
                    journal.checkpoint();
                }
            });
        }
    }

    void lookAgainLater() {
        if (!retrySet) {
            retrySet = true;
            journal.lane().schedule(journal.options().retryDelay(), this::lookAgain);
        }
    }

    private void lookAgain() {
        retrySet = false;
        hurried = false;
        standInFailed = false;
        if (isOver() || !lasts()) {
            return;
        }
        if (roomless) {
            wantStandIn();
            lookAgainLater();
        } else if (checkpointer.isWanted()) {
            journal.checkpoint();
        } else {
            storesLackSpace = false;
            takeBackReserve();
        }
    }

    private boolean isOver() {
        return journal.hasFailed() || journal.isClosing();
    }

    void checkpointDone(boolean success) {
        hurried &= !success; // one that found no space is not made again at once
        standInFailed = !success && !checkpointer.isWorthRepeating();
        if (isOver() || success && !lasts()) {
            return;
        }
        if (roomless) {
            if (!standInFailed) {
                wantStandIn();
            }
            lookAgainLater();
        } else if (success) {
            storesLackSpace = false;
            takeBackReserve();
        } else if (checkpointer.lackedSpaceToFree()) {
            giveSpace(journal::checkpoint);
        }
    }

    /** Deletes what is kept for the case that there is no space; {@code then} runs when there is more. Returns whether there was anything. */
    private boolean giveSpace(Runnable then) {
        recycler.dropSurplus();
        boolean gives = !journal.hasFailed() && reserve.announceGivingUp();
        if (gives) {
            journal.sync().executeLater(() -> {
                try {
                    reserve.giveUp();
                    journal.lane().execute(then);
                } catch (IOException e) {
                    journal.failFromSync("deletion of the reserve", e);
                }
            });
        }
        return gives;
    }

    private void takeBackReserve() {
        journal.sync().executeLater(() -> {
            boolean held = reserve.restore();
            journal.lane().execute(() -> reserveTried(held));
        });
    }

    private void reserveTried(boolean held) {
        JournalFile current = journal.currentFile();
        if (held && !isOver()) {
            zeroAhead.forgetRefusal();
            if (current != null) {
                zeroAhead.keep(current);
            }
            tell();
        }
    }
}
