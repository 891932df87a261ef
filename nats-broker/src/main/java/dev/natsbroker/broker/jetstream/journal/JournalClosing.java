package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Closes a journal after a last sync and checkpoint, unless it has failed or there is no space for them. Waits for background work. Owned by the
 * lane.
 */
final class JournalClosing {
    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final GroupCommit group;
    private final FileRecycler recycler;
    private final Checkpointer checkpointer;
    private final FullDiskCheckpoint replacement;
    private final Committer committer;
    private @Nullable Runnable whenClosed;
    private boolean lastCheckpointTried;
    private boolean lastReplacementTried;

    JournalClosing(
            JournalSetup setup,
            JournalStatus status,
            JournalFiles files,
            GroupCommit group,
            FileRecycler recycler,
            Checkpointer checkpointer,
            FullDiskCheckpoint replacement,
            Committer committer) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.group = group;
        this.recycler = recycler;
        this.checkpointer = checkpointer;
        this.replacement = replacement;
        this.committer = committer;
    }

    void begin(Runnable then) {
        whenClosed = then;
        status.markClosing();
        if (!status.hasFailed()) {
            committer.checkpoint();
        }
        proceed();
    }

    /** Takes the next step if the journal is closing; called whenever background work has ended. */
    void proceed() {
        Runnable then = whenClosed;
        if (then == null || status.isClosed() || !status.hasFailed() && (isBusy() || beginsAnother())) {
            return;
        }
        status.markClosed();
        checkpointer.stop(); // if the journal has failed, a checkpoint may still be running
        // The files are closed after this journal's remaining tasks on the sync thread.
        setup.sync().executeLater(() -> {
            closeFiles();
            setup.lane().execute(then);
        });
    }

    /** Tries one more checkpoint for what the last one missed, then one that replaces the journal. Anything left was never acknowledged. */
    private boolean beginsAnother() {
        if (checkpointer.isBehind() && !lastCheckpointTried) {
            lastCheckpointTried = true;
            committer.checkpoint();
        }
        if (!isBusy() && checkpointer.isBehind() && !lastReplacementTried) {
            lastReplacementTried = true;
            replacement.begin();
        }
        return isBusy();
    }

    private boolean isBusy() {
        boolean checkpointProceeds = checkpointer.isRunning() && !(checkpointer.awaitsForce() && group.lacksSpace());
        return group.isRunning() || checkpointProceeds || recycler.isRunning();
    }

    private void closeFiles() {
        try {
            files.close();
        } catch (IOException e) {
            // Everything that matters was synced, or the journal has failed before.
        }
    }
}
