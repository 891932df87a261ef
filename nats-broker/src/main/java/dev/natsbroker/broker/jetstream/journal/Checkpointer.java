package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Writes what the journal's old files hold to the streams' own files, so that the old files can be used again. One checkpoint at a time: the lane captures the work of all dirty assets → the journal is
 * forced up to there, so that no asset is ever ahead of it on the device → the sync thread does the works, one at a time so that
 * forces get between them, and writes the marker → the lane notifies the assets and releases the files.
 *
 * <p>Owned by the lane; only {@link #step} and what it calls run on the sync thread, on the works that were handed to it.
 */
final class Checkpointer {
    /** Not more, so that a force of the journal does not wait long for them. */
    private static final int AT_THE_SAME_TIME = 32;

    private final JournalCore journal;
    private final Disk disk;
    private final Path directory;
    private final Set<JournaledAsset> assets = new LinkedHashSet<>();
    private List<Work> works = new ArrayList<>();
    private int nextWork;
    private long target;
    private long finished;
    private boolean running;
    private boolean awaitsForce;
    /** Whether the one that runs takes the place of what the journal has no space for. */
    private boolean standsIn;
    /** Whether it was begun otherwise. */
    private boolean convertedOnTheWay;

    /** Noted by the sync thread, for the end of the checkpoint. */
    private volatile boolean foundNoSpace;
    /** Whether the disk was full when it began. */
    private boolean oneByOne;
    /** Whether it frees space. */
    private boolean freesSpace;
    /** Whether assets were left out, so that the journal is needed for them. */
    private boolean leavesOut;

    private boolean again;
    private boolean retrySet;

    /** Set by the lane when the journal closes, read by the sync thread. */
    private volatile boolean stopped;

    Checkpointer(JournalCore journal, Disk disk, Path directory, long position) {
        this.journal = journal;
        this.disk = disk;
        this.directory = directory;
        this.finished = position;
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

    /** Whether the one that runs waits for the journal to be forced. */
    boolean awaitsForce() {
        return awaitsForce;
    }

    /** Up to where the journal is not needed any more. */
    long finished() {
        return finished;
    }

    /** Lets all assets log what they have not logged yet. */
    void logAll() {
        assets.forEach(JournaledAsset::logAll);
    }

    /**
     * Begins a checkpoint, or lets another one follow that which runs. One that cannot be captured fails the journal.
     *
     * @param position the journal's, up to which everything has been applied and has its place in a file
     */
    void begin(long position) {
        if (running) {
            again = true;
            return;
        }
        if (capture(position)) {
            awaitsForce = true;
            journal.requestForce();
            onForced(journal.forced());
        }
    }

    /**
     * Makes a checkpoint that does not wait for the journal, because that has no space: when it is done, what the journal lacks is not needed any more.
     * A crash before that leaves some assets with changes that no client has an answer for yet, which is allowed; each of them is whole
     * by itself. One that waits for the journal already is made so.
     *
     * @param position the journal's, up to which everything has been applied
     */
    void standIn(long position) {
        if (running && !awaitsForce) {
            again = true;
            return;
        }
        boolean converted = running;
        if (converted || capture(position)) {
            convertedOnTheWay = converted;
            standsIn = true;
            awaitsForce = false;
            journal.sync().executeLater(this::step);
        }
    }

    /** Whether one runs that takes the place of what the journal has no space for. */
    boolean standsIn() {
        return standsIn;
    }

    private boolean capture(long position) {
        again = false;
        running = true;
        convertedOnTheWay = false;
        target = position;
        works = new ArrayList<>();
        nextWork = 0;
        foundNoSpace = false;
        try {
            captureAll(journal.isFull());
            return true;
        } catch (RuntimeException | Error e) {
            // what was captured is half taken out of the assets: only the next start has it all
            journal.fail("capture", e);
            return false;
        }
    }

    /** On a full disk those that free space do not have to share what is left with the others, every other time; not for the last time. */
    private void captureAll(boolean full) {
        oneByOne = full;
        List<JournaledAsset> dirty =
                assets.stream().filter(JournaledAsset::isDirty).toList();
        List<JournaledAsset> freeing =
                dirty.stream().filter(asset -> full && asset.freesSpace()).toList();
        freesSpace = !freeing.isEmpty();
        leavesOut = freesSpace && freeing.size() < dirty.size() && !leavesOut && !journal.isClosing();
        freeing.forEach(this::capture);
        if (!leavesOut) {
            dirty.stream().filter(asset -> !freeing.contains(asset)).forEach(this::capture);
        }
    }

    private void capture(JournaledAsset asset) {
        works.add(new Work(asset, asset.checkpoint(target)));
    }

    /** Whether another one can do at once what the last one could not: that was only of assets that free space, or begun without any. */
    boolean isWorthRepeating() {
        return leavesOut || convertedOnTheWay;
    }

    /** Whether the last checkpoint would have freed space if there had been some for it. */
    boolean lackedSpaceToFree() {
        return foundNoSpace && (freesSpace || journal.hasOlderFiles());
    }

    /** Whether there is anything that a checkpoint would write. */
    boolean isWanted() {
        return finished < journal.position() || assets.stream().anyMatch(JournaledAsset::isDirty);
    }

    /** The journal was forced up to {@code position}. */
    void onForced(long position) {
        if (!awaitsForce) {
            return;
        }
        if (position < target) {
            // The force that just ended had begun before the checkpoint, or lacked space: that is tried again later.
            if (!journal.lacksSpace()) {
                journal.requestForce();
            }
            return;
        }
        awaitsForce = false;
        journal.sync().executeLater(this::step);
    }

    /** Ends the checkpoint that runs after its current step: from then on the assets' files belong to whoever recovers them. */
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
                journal.sync().executeLater(this::step);
            } else if (foundNoSpace || leavesOut) {
                journal.lane().execute(this::postponed);
            } else {
                CheckpointMarker.write(disk, directory, target);
                journal.lane().execute(this::succeeded);
            }
        } catch (DiskFullException e) {
            foundNoSpace = true;
            journal.lane().execute(this::postponed);
        } catch (Throwable e) {
            journal.failFromSync("checkpoint", e);
        }
    }

    /** Some at the same time, unless there is no space: then the first ones make it for the others. */
    private void writeNext() throws IOException {
        Executor helpers = oneByOne ? null : journal.sync().helpers();
        if (helpers == null) {
            write(works.get(nextWork++));
            return;
        }
        int end = Math.min(works.size(), nextWork + AT_THE_SAME_TIME);
        List<SideBySide.Work> next = new ArrayList<>();
        for (Work work : works.subList(nextWork, end)) {
            next.add(() -> write(work));
        }
        nextWork = end;
        SideBySide.run(helpers, next);
    }

    /** One that finds no space does not keep the others from freeing some. */
    private void write(Work work) throws IOException {
        try {
            work.write();
            work.written = true;
        } catch (DiskFullException e) {
            foundNoSpace = true;
        }
    }

    private void succeeded() {
        if (journal.hasFailed()) {
            return;
        }
        finished = target;
        List<Work> done = works;
        works = new ArrayList<>();
        running = false;
        if (standsIn) {
            standsIn = false;
            journal.covered(target, true);
        }
        for (Work work : done) {
            if (!work.gone) {
                work.work.done();
            }
        }
        journal.checkpointDone(true);
        if (again && !running) {
            journal.checkpoint();
        }
    }

    private void postponed() {
        if (journal.hasFailed()) {
            return;
        }
        List<Work> given = works;
        works = new ArrayList<>();
        running = false;
        if (standsIn) {
            standsIn = false;
            journal.covered(finished, false);
        }
        for (Work work : given) {
            if (!work.gone && work.written) {
                work.work.done();
            } else if (!work.gone) {
                work.work.abandoned();
            }
        }
        journal.checkpointDone(false);
        if (!retrySet && !journal.isClosing()) {
            retrySet = true;
            journal.lane().schedule(journal.options().retryDelay(), this::retry);
        }
    }

    private void retry() {
        retrySet = false;
        if (!journal.hasFailed() && !journal.isClosing()) {
            journal.checkpoint();
        }
    }

    /** An asset's part of a checkpoint. */
    private static final class Work {
        final JournaledAsset asset;
        final JournaledAsset.CheckpointWork work;

        /** Set by the lane when the asset is deleted, while the sync thread may be in the work. */
        volatile boolean gone;

        /** Set by the sync thread, read by the lane at the end of the checkpoint. */
        boolean written;

        Work(JournaledAsset asset, JournaledAsset.CheckpointWork work) {
            this.asset = asset;
            this.work = work;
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
