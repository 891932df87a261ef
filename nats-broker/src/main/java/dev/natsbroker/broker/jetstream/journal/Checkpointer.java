package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes the streams' own files, so that the journal's old files can be reused. One checkpoint runs at a time:
 *
 * <ol>
 *   <li>the lane captures the work of all dirty assets;
 *   <li>the journal is synced up to there, so that no asset is ever ahead of it on the disk;
 *   <li>the sync thread or a helper does the work in steps, while syncs of the journal continue, and writes the marker;
 *   <li>the lane passes the {@link Result} to {@code onEnded}, unless the journal has failed.
 * </ol>
 *
 * <p>Owned by the lane; only {@link #step} and what it calls run on the sync thread, on the work that was handed to it.
 */
final class Checkpointer {
    /** Limited so that other background work is not delayed for long. */
    private static final int AT_THE_SAME_TIME = 32;

    private final JournalSetup setup;
    private final JournalStatus status;
    private final JournalFiles files;
    private final PendingBlock pendingBlock;
    private final SpaceStatus space;
    private final Consumer<Result> onEnded;
    private final Set<JournaledAsset> assets = new LinkedHashSet<>();
    private List<Work> works = new ArrayList<>();
    private int nextWork;
    private long target;
    private long finished;
    private boolean running;
    private boolean awaitsForce;
    /** Whether the running checkpoint is a {@link FullDiskCheckpoint}. */
    private boolean replacesJournal;
    /** Whether it began as an ordinary one. */
    private boolean wasConverted;

    /** Set by the sync thread, and read at the end of the checkpoint. */
    private volatile boolean foundNoSpace;
    /** Whether the disk was full when it began. */
    private boolean oneByOne;
    /** Whether it frees space. */
    private boolean freesSpace;
    /** Whether assets were skipped, so that the journal is needed for them. */
    private boolean leavesOut;

    private boolean again;

    /** Set by the lane when the journal closes, read by the sync thread. */
    private volatile boolean stopped;

    /** Whether something waits for the running or the next checkpoint. Set by the lane, read by the sync thread. */
    private volatile boolean isUrgent;

    Checkpointer(
            JournalSetup setup,
            JournalStatus status,
            JournalFiles files,
            PendingBlock pendingBlock,
            SpaceStatus space,
            Consumer<Result> onEnded) {
        this.setup = setup;
        this.status = status;
        this.files = files;
        this.pendingBlock = pendingBlock;
        this.space = space;
        this.onEnded = onEnded;
        this.finished = pendingBlock.position();
    }

    void register(JournaledAsset asset) {
        assets.add(asset);
    }

    void unregister(JournaledAsset asset) {
        assets.remove(asset);
        for (Work work : works) {
            if (work.asset == asset) {
                work.gone = true;
            }
        }
    }

    boolean isRunning() {
        return running;
    }

    /** Whether the running checkpoint is waiting for the journal to be synced. */
    boolean awaitsForce() {
        return awaitsForce;
    }

    /** The position up to which the journal is no longer needed. */
    long finished() {
        return finished;
    }

    /** Whether the journal has entries that no finished checkpoint covers. */
    boolean isBehind() {
        return finished < pendingBlock.position();
    }

    /** Whether a checkpoint was requested while the last one was running, and has not begun. */
    boolean isAnotherDue() {
        return again && !running;
    }

    /** Has the running checkpoint, or else the next, write its assets in parallel. The journal's syncs then wait behind theirs. */
    void hurry() {
        isUrgent = true;
    }

    /** Has all assets log their pending changes. */
    void logAll() {
        assets.forEach(JournaledAsset::logAll);
    }

    /**
     * Captures a checkpoint, or queues another one if one is running. Everything that was appended must have been applied and placed in a
     * file. A failed capture fails the journal.
     *
     * @return whether it has begun, and now waits for {@link #writeIfForced}
     */
    boolean begin() {
        if (running) {
            hurry();
            again = true;
            return false;
        }
        awaitsForce = capture();
        return awaitsForce;
    }

    /** Starts to write the checkpoint that {@link #awaitsForce} if the journal is synced up to it; returns whether it has started. */
    boolean writeIfForced(long forced) {
        if (forced < target) {
            return false;
        }
        awaitsForce = false;
        setup.sync().executeAside(this::step);
        return true;
    }

    /**
     * Begins a checkpoint that does not wait for the journal, which has no space, or converts one that is waiting. When it is done, the entries that
     * the journal could not write are not needed. A crash before that leaves some assets with changes that were never acknowledged, which is allowed:
     * each asset is consistent by itself. Everything that was appended must have been applied.
     */
    void replaceJournal() {
        hurry();
        if (running && !awaitsForce) {
            again = true;
            return;
        }
        boolean converted = running;
        if (converted || capture()) {
            wasConverted = converted;
            replacesJournal = true;
            awaitsForce = false;
            setup.sync().executeAside(this::step);
        }
    }

    /** Whether the running checkpoint is a {@link FullDiskCheckpoint}. */
    boolean replacesJournal() {
        return replacesJournal;
    }

    private boolean capture() {
        again = false;
        running = true;
        wasConverted = false;
        target = pendingBlock.position();
        works = new ArrayList<>();
        nextWork = 0;
        foundNoSpace = false;
        try {
            captureAll(space.isFull());
            return true;
        } catch (RuntimeException | Error e) {
            // the capture has partly removed state from the assets: only a restart recovers all of it
            status.fail("capture", e);
            return false;
        }
    }

    /** On a full disk, alternate checkpoints include only the assets that free space, so that those get all the remaining space. Not when closing. */
    private void captureAll(boolean full) {
        oneByOne = full;
        limitExcess();
        List<JournaledAsset> dirty =
                assets.stream().filter(JournaledAsset::isDirty).toList();
        List<JournaledAsset> freeing =
                dirty.stream().filter(asset -> full && asset.freesSpace()).toList();
        freesSpace = !freeing.isEmpty();
        leavesOut = freesSpace && freeing.size() < dirty.size() && !leavesOut && !status.isClosing();
        freeing.forEach(this::capture);
        if (!leavesOut) {
            dirty.stream().filter(asset -> !freeing.contains(asset)).forEach(this::capture);
        }
    }

    private void capture(JournaledAsset asset) {
        works.add(new Work(asset, asset.checkpoint(target)));
    }

    /** Whether an immediate retry can succeed: the last checkpoint skipped assets, or was captured before the disk was full. */
    boolean isWorthRepeating() {
        return leavesOut || wasConverted;
    }

    /** Whether the last checkpoint would have freed space, but lacked the space to be written. */
    boolean lackedSpaceToFree() {
        return foundNoSpace && (freesSpace || files.inUseCount() > 1 || wouldFreeSpace());
    }

    /** A checkpoint can be the first to find the disk full, and has then not asked its assets. */
    private boolean wouldFreeSpace() {
        return !oneByOne && assets.stream().anyMatch(asset -> asset.isDirty() && asset.freesSpace());
    }

    /** Whether there is anything that a checkpoint would write. */
    boolean isWanted() {
        return isBehind() || assets.stream().anyMatch(JournaledAsset::isDirty);
    }

    /** See {@link JournaledAsset#reclaimableBytes}. */
    long reclaimableBytes() {
        return assets.stream().mapToLong(JournaledAsset::reclaimableBytes).sum();
    }

    /** See {@link JournaledAsset#limitExcess}. */
    boolean limitExcess() {
        return setup.share().limitExcess(assets);
    }

    /** Stops the running checkpoint after its current step; from then on the assets' files belong to the next recovery. */
    void stop() {
        stopped = true;
    }

    private void step() {
        if (stopped) {
            return;
        }
        try {
            if (nextWork < works.size()) {
                writeNext();
                setup.sync().executeAside(this::step);
            } else if (foundNoSpace || leavesOut) {
                setup.lane().execute(() -> end(false));
            } else {
                files.markCheckpoint(target);
                setup.lane().execute(() -> end(true));
            }
        } catch (DiskFullException e) {
            foundNoSpace = true;
            setup.lane().execute(() -> end(false));
        } catch (Throwable e) {
            status.failFromSync("checkpoint", e);
        }
    }

    /** Writes several assets in parallel if it is urgent. On a full disk it writes them one by one, so that the first free space for the others. */
    private void writeNext() throws IOException {
        Executor helpers = oneByOne ? null : setup.sync().helpers();
        if (helpers == null) {
            setup.reserve().useInTurn(() -> write(works.get(nextWork++)));
            return;
        }
        int end = Math.min(works.size(), nextWork + (isUrgent ? AT_THE_SAME_TIME : 1));
        List<SideBySide.Work> next = new ArrayList<>();
        for (Work work : works.subList(nextWork, end)) {
            next.add(() -> write(work));
        }
        nextWork = end;
        SideBySide.run(helpers, next);
    }

    /** An asset that runs out of space does not prevent the others from freeing some. */
    private void write(Work work) throws IOException {
        try {
            work.write();
            work.written = true;
        } catch (DiskFullException e) {
            foundNoSpace = true;
        }
    }

    private void end(boolean success) {
        if (status.hasFailed()) {
            return;
        }
        if (success) {
            finished = target;
        }
        Result result = new Result(success, replacesJournal, works);
        works = new ArrayList<>();
        running = false;
        isUrgent = false;
        replacesJournal = false;
        onEnded.accept(result);
    }

    /**
     * The outcome of a checkpoint.
     *
     * @param success false if it ran out of space or skipped assets, so that the journal is still needed
     * @param replacedJournal whether it was a {@link FullDiskCheckpoint}
     * @param works the assets' parts
     */
    record Result(boolean success, boolean replacedJournal, List<Work> works) {

        /** Notifies each asset whether its part was written. */
        void notifyAssets() {
            works.forEach(Work::end);
        }
    }

    /** An asset's part of a checkpoint. */
    static final class Work {
        private final JournaledAsset asset;
        private final JournaledAsset.CheckpointWork work;

        /** Set by the lane when the asset is deleted, while the sync thread may be running the work. */
        private volatile boolean gone;

        /** Set by the sync thread, read by the lane at the end of the checkpoint. */
        private boolean written;

        Work(JournaledAsset asset, JournaledAsset.CheckpointWork work) {
            this.asset = asset;
            this.work = work;
        }

        void end() {
            if (!gone && written) {
                work.done();
            } else if (!gone) {
                work.abandoned();
            }
        }

        void write() throws IOException {
            try {
                if (!gone) {
                    work.write();
                }
            } catch (IOException | RuntimeException e) {
                if (!gone) {
                    throw e;
                }
            }
        }
    }
}
