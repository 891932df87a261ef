package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;
import java.time.Duration;

/**
 * Decides when the pending entries are written and synced, and when a checkpoint begins, and reports what is durable. Owned by the lane.
 *
 * <p>Entries that a client waits for are written with direct I/O by the next sync. While those keep coming, the others go with them
 * ({@link WriteDelay}). Otherwise, and always with a sync interval, the lane writes entries into the page cache, and they are synced later.
 */
final class Committer {
    /** How long entries that no client waits for stay unsynced. */
    private static final Duration UNAWAITED_SYNC_DELAY = Duration.ofMillis(100);

    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final PendingBlock pendingBlock;
    private final GroupCommit group;
    private final SpaceStatus space;
    private final FileRecycler recycler;
    private final Checkpointer checkpointer;
    private final FullDisk fullDisk;
    private final DelayedTask delayedForce;
    private final DelayedTask checkpointRetry;
    private final WriteDelay writeDelay;
    private long durable;

    /** The highest position for whose sync a client waits. */
    private long awaitedPosition;

    /** With a sync interval: nothing more becomes durable before this position is synced. */
    private long positionToSync;

    private boolean checkpointDue;

    Committer(
            JournalSetup setup,
            JournalStatus status,
            JournalFiles files,
            PendingBlock pendingBlock,
            GroupCommit group,
            SpaceStatus space,
            FileRecycler recycler,
            Checkpointer checkpointer,
            FullDisk fullDisk) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.pendingBlock = pendingBlock;
        this.group = group;
        this.space = space;
        this.recycler = recycler;
        this.checkpointer = checkpointer;
        this.fullDisk = fullDisk;
        this.delayedForce = new DelayedTask(setup.lane(), this::forceUnlessHeld);
        this.writeDelay = new WriteDelay(setup.lane());
        this.checkpointRetry = new DelayedTask(setup.lane(), this::checkpointIfActive);
        this.durable = pendingBlock.position();
    }

    long durable() {
        return durable;
    }

    /** With a sync interval, entries count as durable when they are written. */
    boolean hasSyncInterval() {
        return !setup.options().syncPolicy().isAlways();
    }

    /** Makes space in the pending block for an entry that does not fit; throws if the journal fails in the attempt. */
    void ensureCapacity(int length) {
        if (length > BlockFormat.ENTRY_BYTES_MAX) {
            throw new IllegalArgumentException("An entry of " + length
                    + " bytes does not fit into the journal: at most " + BlockFormat.ENTRY_BYTES_MAX);
        }
        if (setup.listener().extendsFullBlock() && pendingBlock.extendFor(length)) {
            return;
        }
        try {
            if (!isBlocked()) {
                place(hasSyncInterval());
            }
        } catch (DiskFullException e) {
            setup.reserve().refused(e);
            fullDisk.journalLacksSpace();
        } catch (IOException e) {
            throw status.failWith("write", e);
        }
        if (!pendingBlock.fits(length) && !pendingBlock.growFor(length)) {
            throw status.failWith("write", overflow());
        }
    }

    static IOException overflow() {
        return new IOException("Too much data is waiting for disk space");
    }

    /** See {@link SharedLog#commit}. */
    void commit(boolean awaited) {
        if (status.hasFailed() || status.isClosed()) {
            return;
        }
        awaitedPosition = awaited ? pendingBlock.position() : awaitedPosition;
        if (isBlocked()) {
            return;
        }
        if (hasSyncInterval()) {
            tryToPlace(true);
            reportSpace();
            if (group.forced() < positionToSync) {
                requestForce();
            } else {
                forceLater(setup.options().syncPolicy().interval());
                becomeDurable(group.placed());
            }
        } else {
            if (awaitedPosition <= group.placed()) {
                writeUnawaited();
            } else if (checkpointDue) {
                tryToPlace(false);
            }
            forceTheRest();
        }
        if (checkpointDue && pendingBlock.isEmpty() && !status.hasFailed()) {
            beginCheckpoint();
        }
    }

    private void writeUnawaited() {
        if (pendingBlock.isEmpty() || (!checkpointDue && writeDelay.holds(awaitedPosition))) {
            return;
        }
        if (!group.hasUnwritten() && !files.areWrittenPastCache(group.isRunning())) {
            tryToPlace(true); // otherwise when that write has ended
        }
    }

    /** See {@link SharedLog#requireSync}. */
    void requireSync() {
        positionToSync = pendingBlock.position();
        checkpointDue = true;
    }

    /** Commits, and begins a checkpoint as soon as nothing is pending. */
    void checkpoint() {
        checkpointer.hurry();
        checkpointDue = true;
        commit(true);
    }

    /** Like {@link #checkpoint}, but without hurry, as when a file is full. */
    void checkpointAsUsual() {
        checkpointDue = true;
        commit(false);
    }

    /** Retries a checkpoint that found no space, after the retry delay. */
    void checkpointLater() {
        if (!status.isClosing()) {
            checkpointRetry.schedule(setup.options().retryDelay());
        }
    }

    private void checkpointIfActive() {
        if (status.isActive()) {
            checkpoint();
        }
    }

    /** A checkpoint must not be ahead of the journal, so changes that are not logged yet are logged and placed first. */
    private void beginCheckpoint() {
        checkpointer.logAll();
        if (!pendingBlock.isEmpty()) {
            commit(true);
            return;
        }
        checkpointDue = false;
        if (checkpointer.begin()) {
            requestForce();
            resumeCheckpoint(group.forced());
        }
    }

    /** Lets a checkpoint that waits for the journal write its files, or requests the sync that it still needs. */
    private void resumeCheckpoint(long forced) {
        // The sync that just ended may have begun before the checkpoint. One that found no space is retried later.
        if (checkpointer.awaitsForce() && !checkpointer.writeIfForced(forced) && !group.lacksSpace()) {
            requestForce();
        }
    }

    /** Called when a sync has finished and everything up to {@code forced} is on disk. */
    void onForced(long forced) {
        resumeCheckpoint(forced);
        fullDisk.replaceJournalIfDue();
        if (hasSyncInterval()) {
            forceLater(setup.options().syncPolicy().interval());
        } else {
            becomeDurable(forced);
            forceTheRest();
        }
    }

    /** A {@link FullDiskCheckpoint} has made everything up to {@code position} durable. */
    void onReplaced(long position) {
        if (!group.lacksSpace()) {
            fullDisk.journalHasSpace();
        }
        becomeDurable(position);
    }

    /** Whether the pending entries found no space. Nothing is written until a checkpoint has replaced them: it would take the reserve. */
    private boolean isBlocked() {
        return space.isJournalFull() || group.lacksSpace() || checkpointer.replacesJournal();
    }

    /** Syncs the remaining entries, immediately if a client waits for them. A running sync calls this again when it finishes. */
    private void forceTheRest() {
        if (group.isRunning() || isBlocked() || status.hasFailed()) {
            return;
        }
        if (group.forced() < awaitedPosition || group.hasWaiting()) {
            forceNow();
        } else {
            reportSpace();
            forceLater(UNAWAITED_SYNC_DELAY);
        }
    }

    private void forceUnlessHeld() {
        if (!writeDelay.isHolding()) { // otherwise the next commit schedules it again
            requestForce();
        }
    }

    private void requestForce() {
        if (!group.isRunning() && !status.hasFailed() && !status.isClosed() && !isBlocked()) {
            forceNow();
        }
    }

    private void forceNow() {
        setup.listener().beforeWrite();
        tryToPlace(hasSyncInterval());
        reportSpace();
        group.request();
    }

    private void forceLater(Duration delay) {
        if (group.forced() < pendingBlock.position()) {
            delayedForce.schedule(delay);
        }
    }

    private void reportSpace() {
        if (pendingBlock.isEmpty() && !group.lacksSpace() && !status.hasFailed()) {
            fullDisk.journalHasSpace();
        }
    }

    private void tryToPlace(boolean writeNow) {
        if (recycler.isRunning() && space.isFull()) {
            return; // a spare file is being prepared
        }
        try {
            place(writeNow);
        } catch (DiskFullException e) {
            setup.reserve().refused(e);
            fullDisk.journalLacksSpace();
        } catch (IOException e) {
            status.fail("write", e);
        }
    }

    /** Assigns the pending block its offset in a file, and writes it now or with the next sync. */
    private void place(boolean writeNow) throws IOException {
        try {
            if (writeNow) {
                pendingBlock.write();
            } else {
                pendingBlock.passOn();
            }
        } finally {
            checkpointDue |= pendingBlock.hasFilledAFile();
        }
    }

    private void becomeDurable(long position) {
        if (position > durable) {

            durable = position;
            setup.listener().durable(position);
        }
    }
}
