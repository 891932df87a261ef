package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of a lane; {@link BlockFormat} has the layout of its files. While the sync thread writes and syncs one block, the
 * entries of all streams of the lane collect in the next, so that one write and one sync make them durable. This class wires the parts, and
 * forwards the completion of their background work; {@link Committer} decides when to write.
 *
 * <p>Owned by the lane; every method must be called there. Work that blocks on disk I/O runs on the {@link SyncExecutor}.
 *
 * <p>Errors. A failed write, sync or checkpoint is fatal: the listener is notified, {@link #append} throws from then on, and nothing is
 * retried. A full disk is different, because such a write has not happened: a checkpoint replaces the pending entries
 * ({@link FullDiskCheckpoint}), and {@link #isFull} asks the caller to reject more meanwhile.
 */
public final class Journal implements SharedLog {
    private static final Duration RECLAIM_DELAY = Duration.ofSeconds(10);

    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final GroupCommit group;
    private final PendingBlock pendingBlock;
    private final SpaceStatus space;
    private final FileRecycler recycler;
    private final Checkpointer checkpointer;
    private final FullDiskCheckpoint replacement;
    private final FullDisk fullDisk;
    private final Committer committer;
    private final JournalErasure erasure;
    private final DelayedTask reclaim;
    private final Closing closing = new Closing();
    private boolean isCheckpointRequested;

    private Journal(Disk disk, Path directory, long start, JournalSetup setup) {
        this.setup = setup;
        status = new JournalStatus(setup, directory, closing::proceed);
        files = new JournalFiles(disk, directory, setup, start);
        group = new GroupCommit(setup, status, this::onForced, start, files);
        Preallocation preallocation = new Preallocation(setup, status, files, this::onPreallocationRejected);
        pendingBlock = new PendingBlock(files, group, preallocation, setup.share(), start);
        space = new SpaceStatus(setup.reserve(), preallocation, setup.listener());
        recycler = new FileRecycler(setup, status, files, space, this::onRecycled);
        checkpointer = new Checkpointer(setup, status, files, pendingBlock, space, this::onCheckpointEnded);
        replacement = new FullDiskCheckpoint(status, group, pendingBlock, checkpointer);
        fullDisk = new FullDisk(setup, status, files, space, recycler, checkpointer, replacement, this::checkpoint);
        committer = new Committer(setup, status, files, pendingBlock, group, space, recycler, checkpointer, fullDisk);
        erasure = new JournalErasure(setup, status, files, recycler, committer);
        reclaim = new DelayedTask(setup.lane(), this::reclaimSpace);
    }

    /**
     * Opens a lane's journal after the store was recovered, and creates its directory if necessary. Blocks on disk I/O. The store's directory
     * must be durable itself.
     *
     * @param directory {@code <store>/journal/lane-<n>}
     * @param startPosition the result of {@link JournalRecovery#startPosition}, the same for all lanes
     * @throws IllegalStateException if the directory holds files that have not been recovered
     */
    static Journal open(Disk disk, Path directory, long startPosition, JournalSetup setup) throws IOException {
        Path parent = Objects.requireNonNull(directory.getParent());
        disk.createDirectories(directory);
        disk.syncDirectory(Objects.requireNonNull(parent.getParent()));
        disk.syncDirectory(parent);
        Journal journal = new Journal(disk, directory, startPosition, setup);
        journal.files.requireRecovered();
        journal.files.markCheckpoint(startPosition);
        Runnable endRound = journal::endRound;
        setup.share().atEndOfRound(() -> setup.lane().execute(endRound));
        return journal;
    }

    @Override
    public void register(JournaledAsset asset) {
        checkpointer.register(asset);
    }

    @Override
    public void unregister(JournaledAsset asset) {
        checkpointer.unregister(asset);
    }

    /**
     * {@inheritDoc} If this call fails the journal, the listener is called before it throws.
     *
     * @throws IllegalArgumentException if the entry is larger than 65 MiB
     */
    @Override
    public long append(long asset, byte type, byte[] bytes, int offset, int length) {
        status.ensureAlive();
        if (!pendingBlock.fits(length)) {
            committer.ensureCapacity(length);
        }
        return pendingBlock.add(asset, type, bytes, offset, length);
    }

    @Override
    public long position() {
        return pendingBlock.position();
    }

    @Override
    public BlobFiles blobs() {
        return files.blobs();
    }

    @Override
    public long durablePosition() {
        return committer.durable();
    }

    /** The position up to which everything is synced; with a sync interval it lags behind the durable position. */
    public long forcedPosition() {
        return group.forced();
    }

    /** Commits entries that a client waits for. */
    public void commit() {
        commit(true);
    }

    /**
     * {@inheritDoc} The listener is notified of a failure. Entries that no client waits for are written into the page cache and synced a little
     * later. Until then a power loss can undo them; a killed process loses only those that closely follow an awaited entry.
     */
    @Override
    public void commit(boolean awaited) {
        committer.commit(awaited);
        reclaim.schedule(RECLAIM_DELAY);
    }

    @Override
    public void requireSync() {
        committer.requireSync();
    }

    @Override
    public @Nullable Throwable writeError() {
        return status.hasFailed() || !isFull()
                ? status.failure()
                : setup.reserve().writeError();
    }

    @Override
    public void lackSpace(DiskFullException cause) {
        setup.reserve().refused(cause);
        space.storesLackSpace();
    }

    @Override
    public void requestCheckpoint() {
        if (!isCheckpointRequested) {
            isCheckpointRequested = true;
            setup.lane()
                    .execute(
                            () -> { // later, so that the streams share it
                                isCheckpointRequested = false;
                                if (status.isActive()) {
                                    committer.checkpoint();
                                }
                            });
        }
    }

    @Override
    public void eraseEntries() {
        erasure.request(position());
    }

    /** Whether the disk is full, so that the caller should reject what it can. */
    @Override
    public boolean isFull() {
        return space.isFull();
    }

    /**
     * {@inheritDoc} That is, checkpoints do not keep up (more files are in use than the options allow; {@link #append} continues and creates
     * more), the disk does not keep up, or the disk is full.
     */
    @Override
    public boolean isOverloaded() {
        boolean waitsInMemory =
                !committer.hasSyncInterval() && setup.share().hasTooMuchUnforced(position() - group.forced());
        return isFull() || waitsInMemory || files.inUseCount() > setup.options().filesMax();
    }

    @Override
    public JournalFigures figures() {
        return group.figures(position() - durablePosition(), isOverloaded(), isFull());
    }

    /** Commits, and begins a checkpoint. Everything that was appended must have been applied. */
    public void checkpoint() {
        committer.checkpoint();
    }

    /**
     * Writes everything, runs a final checkpoint, closes the files and calls {@code whenClosed} on the lane. No more may be appended. If there
     * is no space for the checkpoint, or the journal has failed, the files stay for the next recovery.
     */
    @Override
    public void close(Runnable whenClosed) {
        closing.begin(whenClosed);
    }

    @Override
    public boolean hasFailed() {
        return status.hasFailed();
    }

    @Override
    public @Nullable Path displacedFile() {
        return status.isClosed() ? null : files.displaced();
    }

    @Override
    public void caught(Throwable failure) {
        setup.listener().caught(failure);
    }

    @Override
    public void fail(String operation, Throwable cause) {
        status.fail(operation, cause);
    }

    /** Only a checkpoint frees the space of removed messages, and a quiet journal may take months to fill the file that starts one. */
    private void reclaimSpace() {
        if (status.isActive()
                && !checkpointer.isRunning()
                && (setup.share().isWorthReclaiming(checkpointer.reclaimableBytes()) || checkpointer.limitExcess())) {
            committer.checkpoint();
        }
    }

    /** See {@link JournalBudget}. On a full disk the files stay, because their space is preallocated. */
    private void endRound() {
        if (!status.isActive() || isFull()) {
            return;
        }
        JournalFile current = files.current();
        if (current == null || setup.share().isSmall(current.spaceBytes())) {
            recycler.dropLarge();
        } else if (!current.isEnded()) {
            current.end();
            committer.checkpointAsUsual();
        }
    }

    // --- Completions of background work, on the lane. A close may be waiting for any of them.

    private void onForced(long forced) {
        committer.onForced(forced);
        closing.proceed();
        if (group.lacksSpace()) {
            fullDisk.journalLacksSpace();
            closing.proceed();
        }
    }

    private void onCheckpointEnded(Checkpointer.Result result) {
        if (result.replacedJournal()) {
            endReplacement(result.success());
        }
        result.notifyAssets();
        if (result.success()) {
            // On a full disk the last file is worth more as a spare: its space is preallocated.
            recycler.recycle(files.release(checkpointer.finished(), status.isClosing() || isFull()));
        }
        fullDisk.checkpointDone(result.success());
        closing.proceed();
        if (!result.success()) {
            committer.checkpointLater();
        } else if (checkpointer.isAnotherDue()) {
            committer.checkpoint();
        }
    }

    private void endReplacement(boolean success) {
        if (success) {
            replacement.succeeded();
            committer.onReplaced(checkpointer.finished());
        } else if (!replacement.failed()) {
            status.fail("write", Committer.overflow());
        }
    }

    private void onRecycled() {
        if (!pendingBlock.isEmpty()) {
            commit(); // it may have waited for the spare
        }
        closing.proceed();
    }

    private void onPreallocationRejected() {
        space.report();
        fullDisk.retryLater();
    }

    /**
     * Closes a journal after a last sync and checkpoint, unless it has failed or there is no space for them. Waits for background work. Owned by the
     * lane.
     */
    private final class Closing {

        private @Nullable Runnable whenClosed;
        private boolean lastCheckpointTried;
        private boolean lastReplacementTried;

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
            boolean checkpointProceeds =
                    checkpointer.isRunning() && !(checkpointer.awaitsForce() && group.lacksSpace());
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
}
