package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The redo log of a lane ({@link BlockFormat} has the layout of its files). What all streams of the lane append while the sync thread
 * writes and forces one block is gathered in the next: one write past the page cache and one force make it durable. What nobody waits for,
 * and with a sync interval everything, is written into the page cache by the lane instead, and forced later.
 *
 * <p>Owned by the lane; every method must be called there. Works that wait for the device run on the {@link SyncExecutor}.
 *
 * <p>Errors. A write or force of the journal that fails is fatal, and so is a failed checkpoint: the listener is notified, {@link #append}
 * throws from then on, and nothing is retried. "No space" is different, because such a write has not happened: a checkpoint
 * replaces what was gathered ({@link FullDiskCheckpoint}), and {@link #isFull} asks the caller to refuse more meanwhile.
 */
public final class Journal implements SharedLog {
    /** How long what nobody waits for stays unforced. */
    private static final Duration UNAWAITED_SYNC_DELAY = Duration.ofMillis(100);

    /** How much may wait in memory for the device before no more should come. */
    private static final long UNFORCED_BYTES_MAX = 32 << 20;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path directory;
    private final Setup setup;
    private final JournalOptions options;
    private final JournalFiles files;
    private final PendingBlock pendingBlock;
    private final GroupCommit group;
    private final Checkpointer checkpointer;
    private final FileRecycler recycler;
    private final FullDisk fullDisk;
    private final FullDiskCheckpoint standIn;
    private final JournalClosing closing;
    private final Core core = new Core();
    private long position;
    private long durable;
    /** Up to where somebody waits for the device. */
    private long awaitedPosition;

    private boolean checkpointDue;
    private @Nullable JournalFailedException failure;

    private Journal(Disk disk, Path directory, long start, Setup setup) {
        this.directory = directory;
        this.setup = setup;
        this.options = setup.options;
        this.files = new JournalFiles(disk, directory, options, setup.salts, start);
        this.group = new GroupCommit(core, start);
        this.checkpointer = new Checkpointer(core, disk, directory, start);
        Preallocation zeroAhead = new Preallocation(core);
        this.pendingBlock = new PendingBlock(files, group, zeroAhead);
        this.recycler = new FileRecycler(core, files);
        this.standIn = new FullDiskCheckpoint(core, group, pendingBlock, checkpointer);
        this.fullDisk = new FullDisk(core, setup.reserve, zeroAhead, recycler, checkpointer, setup.listener);
        this.closing = new JournalClosing(core, group, checkpointer, recycler, files);
        this.position = start;
        this.durable = start;
    }

    record Setup(
            JournalOptions options,
            JournalExecutor lane,
            SyncExecutor sync,
            LogListener listener,
            SpaceReserve reserve,
            LongSupplier salts) {}

    /**
     * Opens a lane's journal after the store was recovered, and makes its directory if there is none. Waits for the device.
     * The store's directory must be durable itself.
     *
     * @param directory {@code <store>/journal/lane-<n>}
     * @param startPosition what {@link JournalRecovery#startPosition} says, the same for all lanes
     * @param reserve deleted when the disk is full
     * @throws IllegalStateException if the directory holds files that have not been recovered
     */
    public static Journal open(
            Disk disk,
            Path directory,
            long startPosition,
            JournalOptions options,
            JournalExecutor lane,
            SyncExecutor sync,
            LogListener listener,
            SpaceReserve reserve)
            throws IOException {
        return open(
                disk, directory, startPosition, new Setup(options, lane, sync, listener, reserve, RANDOM::nextLong));
    }

    static Journal open(Disk disk, Path directory, long startPosition, Setup setup) throws IOException {
        Path parent = Objects.requireNonNull(directory.getParent());
        disk.createDirectories(directory);
        disk.syncDirectory(Objects.requireNonNull(parent.getParent()));
        disk.syncDirectory(parent);
        Journal journal = new Journal(disk, directory, startPosition, setup);
        journal.files.open();
        CheckpointMarker.write(disk, directory, startPosition);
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
     * {@inheritDoc} If it is the one that fails, the listener is called before it throws.
     *
     * @throws IllegalArgumentException if the entry is larger than 65 MiB
     */
    @Override
    public long append(long asset, byte type, byte[] bytes, int offset, int length) {
        if (failure != null) {
            throw new JournalFailedException("The journal in " + directory + " has failed", failure);
        }
        if (!pendingBlock.fits(length)) {
            ensureCapacity(length);
        }
        pendingBlock.add(asset, type, bytes, offset, length);
        position += BlockFormat.ENTRY_HEADER_BYTES + length;
        return position;
    }

    private void ensureCapacity(int length) {
        if (length > BlockFormat.ENTRY_BYTES_MAX) {
            throw new IllegalArgumentException("An entry of " + length
                    + " bytes does not fit into the journal: at most " + BlockFormat.ENTRY_BYTES_MAX);
        }
        try {
            if (!isHeldUp()) {
                placeGathered(isLazy());
            }
        } catch (DiskFullException e) {
            fullDisk.journalLacksSpace();
        } catch (IOException e) {
            throw failed("write", e);
        }
        if (!pendingBlock.fits(length) && !pendingBlock.growFor(length)) {
            throw failed("write", new IOException("Too much data waits for space on the device"));
        }
    }

    private JournalFailedException failed(String what, Throwable cause) {
        fail(what, cause);
        return new JournalFailedException("The journal in " + directory + " has failed", cause);
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long durablePosition() {
        return durable;
    }

    /** Up to where the device has everything; with a sync interval it lags behind the durable position. */
    public long forcedPosition() {
        return group.forced();
    }

    /** Commits what somebody waits for. */
    public void commit() {
        commit(true);
    }

    /**
     * {@inheritDoc} The listener is notified of a failure. What nobody waits for is written into the page cache and forced a little later:
     * until then a loss of power can undo it, and a kill of the process only what was gathered after something that somebody waits for.
     */
    @Override
    public void commit(boolean awaited) {
        if (failure != null || closing.isOver()) {
            return;
        }
        awaitedPosition = awaited ? position : awaitedPosition;
        if (isHeldUp()) {
            return;
        }
        if (isLazy()) {
            tryToPlace(true);
            noteSpace();
            requestLater(options.syncPolicy().interval());
            becomeDurable(group.placed());
        } else {
            if (awaitedPosition <= group.placed()) {
                if (!group.hasUnwritten() && !files.areWrittenPastCache(group.isRunning())) {
                    tryToPlace(true); // otherwise when that has ended
                }
            } else if (checkpointDue) {
                tryToPlace(false);
            }
            forceTheRest();
        }
        if (checkpointDue && pendingBlock.isEmpty() && failure == null) {
            beginCheckpoint();
        }
    }

    /** A checkpoint holds nothing that the journal does not: what is not logged yet is logged and placed first. */
    private void beginCheckpoint() {
        checkpointer.logAll();
        if (!pendingBlock.isEmpty()) {
            commit();
        } else {
            checkpointDue = false;
            checkpointer.begin(position);
        }
    }

    /** Whether there is no space for what was gathered: a checkpoint takes its place before anything more is written. */
    private boolean isHeldUp() {
        return fullDisk.holdsUp() || checkpointer.standsIn();
    }

    /** With an interval what is written counts as durable. */
    private boolean isLazy() {
        return !options.syncPolicy().isAlways();
    }

    /** Goes on to force what the device does not have yet, at once if somebody waits for it. What runs comes back here at its end. */
    private void forceTheRest() {
        if (group.isRunning() || isHeldUp() || failure != null) {
            return;
        }
        if (group.forced() < awaitedPosition || group.hasWaiting()) {
            forceNow();
        } else {
            noteSpace();
            requestLater(UNAWAITED_SYNC_DELAY);
        }
    }

    private void forceNow() {
        tryToPlace(isLazy());
        noteSpace();
        group.request();
    }

    private void requestLater(Duration delay) {
        if (group.forced() < position) {
            group.requestLater(delay);
        }
    }

    private void noteSpace() {
        if (pendingBlock.isEmpty() && !group.lacksSpace() && failure == null) {
            fullDisk.journalHasSpace();
        }
    }

    private void tryToPlace(boolean now) {
        if (recycler.isRunning() && isFull()) {
            return; // a spare is on its way
        }
        try {
            placeGathered(now);
        } catch (DiskFullException e) {
            fullDisk.journalLacksSpace();
        } catch (IOException e) {
            fail("write", e);
        }
    }

    /** Gives what was gathered its place in a file, and writes it there {@code now} or with the next force. */
    private void placeGathered(boolean now) throws IOException {
        try {
            if (now) {
                pendingBlock.write(position);
            } else {
                pendingBlock.passOn(position);
            }
        } finally {
            checkpointDue |= pendingBlock.hasFilledAFile();
        }
    }

    @Override
    public void lackSpace() {
        fullDisk.storesLackSpace();
    }

    /** Whether the disk is full, so that the caller should refuse what it can. */
    @Override
    public boolean isFull() {
        return fullDisk.lasts();
    }

    /**
     * {@inheritDoc} That is, checkpoints do not keep up (more files are in use than the options
     * allow; {@link #append} goes on and makes more), the device does not, or the disk is full.
     */
    @Override
    public boolean isOverloaded() {
        boolean waitsInMemory = !isLazy() && position - group.forced() > UNFORCED_BYTES_MAX;
        return isFull() || waitsInMemory || files.inUseCount() > options.filesMax();
    }

    @Override
    public JournalFigures figures() {
        return group.figures(position - durable, isOverloaded(), isFull());
    }

    /** Commits, and begins a checkpoint. Everything that was appended must have been applied. */
    public void checkpoint() {
        checkpointDue = true;
        commit();
    }

    /**
     * Writes everything, makes a last checkpoint, closes the files and calls {@code whenClosed} on the lane. No more may be appended. If
     * there is no space for the checkpoint, or the journal has failed, the files stay for the next recovery.
     */
    @Override
    public void close(Runnable whenClosed) {
        closing.begin(whenClosed);
    }

    private void becomeDurable(long to) {
        if (to > durable) {
            durable = to;
            setup.listener.durable(to);
        }
    }

    private void fail(String what, Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = new JournalFailedException(
                "The " + what + " of the journal in " + directory
                        + " failed; its streams reject every change until the server is restarted",
                cause);
        setup.listener.failed(failure);
        closing.goOn();
    }

    @Override
    public boolean hasFailed() {
        return failure != null;
    }

    /** What the parts see. */
    private final class Core implements JournalCore {
        @Override
        public Setup setup() {
            return setup;
        }

        @Override
        public void onForced(long forced) {
            checkpointer.onForced(forced);
            fullDisk.standIn();
            if (isLazy()) {
                requestLater(options.syncPolicy().interval());
            } else {
                becomeDurable(forced);
                forceTheRest();
            }
            closing.goOn();
        }

        @Override
        public void checkpointDone(boolean success) {
            if (success) {
                // On a full disk the last file is worth more as a spare: its space is preallocated.
                recycler.recycle(files.release(checkpointer.finished(), isClosing() || isFull()));
            }
            fullDisk.checkpointDone(success);
            closing.goOn();
        }

        @Override
        public void stepEnded() {
            if (!pendingBlock.isEmpty()) {
                Journal.this.commit(); // it may have waited for the spare
            }
            closing.goOn();
        }

        @Override
        public void fail(String what, Throwable cause) {
            Journal.this.fail(what, cause);
        }

        @Override
        public void failFromSync(String what, Throwable cause) {
            setup.lane.execute(() -> fail(what, cause));
            if (cause instanceof Error error) {
                throw error;
            }
        }

        @Override
        public boolean isClosing() {
            return closing.hasBegun();
        }

        @Override
        public boolean isFull() {
            return Journal.this.isFull();
        }

        @Override
        public long position() {
            return position;
        }

        @Override
        public long forced() {
            return group.forced();
        }

        @Override
        public void requestForce() {
            if (!group.isRunning() && failure == null && !closing.isOver() && !isHeldUp()) {
                forceNow();
            }
        }

        @Override
        public boolean standIn() {
            return !closing.isOver() && standIn.begin();
        }

        @Override
        public void covered(long to, boolean all) {
            if (all) {
                standIn.succeeded(to);
                if (!group.lacksSpace()) {
                    fullDisk.journalHasSpace();
                }
                becomeDurable(to);
            } else if (!standIn.failed()) {
                fail("write", new IOException("Too much data waits for space on the device"));
            }
        }

        @Override
        public boolean lacksSpace() {
            return group.lacksSpace();
        }

        @Override
        public void foundNoSpace() {
            fullDisk.journalLacksSpace();
            closing.goOn();
        }

        @Override
        public boolean hasFailed() {
            return failure != null;
        }

        @Override
        public boolean hasOlderFiles() {
            return files.inUseCount() > 1;
        }

        @Override
        public @Nullable JournalFile currentFile() {
            return files.current();
        }

        @Override
        public void checkpoint() {
            Journal.this.checkpoint();
        }

        @Override
        public void commit() {
            Journal.this.commit();
        }

        @Override
        public void retryLater() {
            fullDisk.lookAgainLater();
        }
    }
}
