package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The immutable layers of a {@link DiskMap}, newest first: memtables that are being flushed, then sorted runs. Adjacent runs of similar size are
 * merged (size-tiered compaction). The work is done in the background, and {@link #maintain} installs its results. Owned by the stream's lane.
 *
 * <p>On a full disk, memtables stay in memory and runs stay unmerged.
 */
final class RunSet {

    private static final int MERGE_WIDTH = 4;

    /** With more memtables or runs than this, the lane waits for the background work, which slows the publishers down. */
    private static final int FLUSHES_MAX = 2;

    private static final int RUNS_MAX = 24;

    private record Flush(Memtable memtable, RunJob job) {}

    private record Merge(List<SortedRun> inputs, RunJob job) {}

    private final RunFiles files;
    private final Executor background;
    private final List<Flush> flushes = new ArrayList<>();
    private final List<SortedRun> runs = new ArrayList<>();
    private final List<Merge> merges = new ArrayList<>();

    /** The files of replaced runs that a manifest may list. */
    private final List<Path> obsolete = new ArrayList<>();

    private long nextId;

    /** No manifest lists a run with this id or a higher one. */
    private long unlistedFrom;

    private long floor;
    private boolean isFullMergeDue;

    RunSet(RunFiles files, Executor background) {
        this.files = files;
        this.background = background;
    }

    /** Opens the runs of a manifest. */
    void open(List<RunInfo> listed) throws IOException {
        for (RunInfo info : listed) {
            runs.add(SortedRun.open(files, info));
            nextId = Math.max(nextId, info.id() + 1);
        }
        unlistedFrom = nextId;
    }

    RunFiles files() {
        return files;
    }

    long floor() {
        return floor;
    }

    void floor(long lowest) {
        floor = lowest;
    }

    /** Reads the newest entry of a key, which may be a tombstone; returns whether there is one. */
    boolean get(byte[] key, int offset, int length, int hash, MapValue into) throws IOException {
        for (int i = 0; i < flushes.size(); i++) {
            if (flushes.get(i).memtable().get(key, offset, length, hash, into)) {
                return true;
            }
        }
        for (int i = 0; i < runs.size(); i++) {
            if (runs.get(i).get(key, offset, length, hash, into)) {
                return true;
            }
        }
        return false;
    }

    void addCursorsTo(List<KeyCursor> cursors) {
        flushes.forEach(flush -> cursors.add(flush.memtable().cursor()));
        runs.forEach(run -> cursors.add(run.cursor()));
    }

    /** Takes over a memtable that no longer changes. */
    void flush(Memtable memtable) {
        isFullMergeDue = false; // the map is in use again
        flushes.add(0, startFlush(memtable, flushes.isEmpty() && runs.isEmpty()));
    }

    private Flush startFlush(Memtable memtable, boolean isOldest) {
        return new Flush(memtable, start(memtable::independentCursor, isOldest));
    }

    /** @param isOldest whether no older layer has entries that a tombstone hides */
    private RunJob start(Supplier<KeyCursor> source, boolean isOldest) {
        long lowest = floor;
        return new RunJob(
                        files, nextId++, source, entry -> !entry.isDead(lowest) || entry.valueLength == 0 && !isOldest)
                .startOn(background);
    }

    /** Installs what the background has written, and starts the merges that are due. */
    void maintain() throws IOException {
        boolean hasFlushed = installFlushes();
        boolean hasMerged = installMerges();
        dropExpired();
        if (isFullMergeDue && flushes.isEmpty() && merges.isEmpty()) {
            startFullMerge();
        } else if (!isFullMergeDue && (hasFlushed || hasMerged)) {
            startMerge();
        }
    }

    private boolean installFlushes() throws IOException {
        int before = flushes.size();
        for (int oldest = before - 1;
                oldest >= FLUSHES_MAX
                        || oldest >= 0 && flushes.get(oldest).job().isDone();
                oldest--) {
            try {
                runs.add(0, SortedRun.open(files, flushes.get(oldest).job().await()));
                flushes.remove(oldest);
            } catch (DiskFullException e) {
                flushes.set(oldest, startFlush(flushes.get(oldest).memtable(), runs.isEmpty()));
                break;
            }
        }
        return flushes.size() < before;
    }

    private boolean installMerges() throws IOException {
        int before = runs.size();
        for (int i = merges.size() - 1; i >= 0; i--) {
            if (merges.get(i).job().isDone() || runs.size() > RUNS_MAX) {
                install(merges.remove(i));
            }
        }
        return runs.size() < before;
    }

    private void install(Merge merge) throws IOException {
        try {
            runs.add(
                    runs.indexOf(merge.inputs().get(0)),
                    SortedRun.open(files, merge.job().await()));
        } catch (DiskFullException e) {
            return; // the next flush starts it again
        }
        for (SortedRun input : merge.inputs()) {
            retire(input);
        }
    }

    private void dropExpired() throws IOException {
        for (int i = runs.size() - 1; i >= 0 && runs.get(i).info().highest() < floor && !isMerging(runs.get(i)); i--) {
            retire(runs.get(i));
        }
    }

    private boolean isMerging(SortedRun run) {
        return merges.stream().anyMatch(merge -> merge.inputs().contains(run));
    }

    private void startMerge() throws IOException {
        for (int from = 0; from + MERGE_WIDTH <= runs.size(); from++) {
            List<SortedRun> inputs = similarRuns(from);
            if (inputs.size() >= MERGE_WIDTH && hasSpaceFor(inputs)) {
                startMerge(inputs, from + inputs.size() == runs.size());
                return;
            }
        }
    }

    private void startMerge(List<SortedRun> inputs, boolean isOldest) {
        Supplier<KeyCursor> source =
                () -> new MergedCursor(inputs.stream().map(SortedRun::cursor).toList());
        merges.add(new Merge(inputs, start(source, isOldest)));
    }

    /** Has all runs merged into one, without tombstones and replaced entries, once the present background work is installed. */
    void mergeAll() {
        isFullMergeDue = true;
    }

    private void startFullMerge() throws IOException {
        isFullMergeDue = false;
        if (runs.size() > 1 && hasSpaceFor(runs)) {
            startMerge(List.copyOf(runs), true);
        }
    }

    /** The entries of all runs, including tombstones and replaced ones. */
    long entries() {
        return runs.stream().mapToLong(run -> run.info().entries()).sum();
    }

    boolean hasObsolete() {
        return !obsolete.isEmpty();
    }

    /** Adjacent runs, each of which is not much larger than the newer ones together; any, if there are too many runs. */
    private List<SortedRun> similarRuns(int from) {
        int to = from;
        long entries = 0;
        int regardless = runs.size() > RUNS_MAX / 2 ? MERGE_WIDTH : 1;
        while (to < runs.size()
                && !isMerging(runs.get(to))
                && (to - from < regardless || runs.get(to).info().entries() <= entries + entries / 4)) {
            entries += runs.get(to++).info().entries();
        }
        return List.copyOf(runs.subList(from, to));
    }

    /** A merge must not take the space that messages need. */
    private boolean hasSpaceFor(List<SortedRun> inputs) throws IOException {
        long bytes =
                inputs.stream().mapToLong(run -> run.info().directoryOffset()).sum();
        return files.disk().usableBytes(files.directory()) > 2 * bytes;
    }

    private void retire(SortedRun run) throws IOException {
        runs.remove(run);
        run.close();
        discard(run.info().id());
    }

    private void discard(long id) throws IOException {
        if (id < unlistedFrom) {
            obsolete.add(files.run(id));
        } else {
            files.disk().discard(files.run(id));
        }
    }

    /** The current layers. Their files stay until a later checkpoint deletes them. */
    MapSnapshot snapshot(byte[] header) {
        unlistedFrom = nextId;
        return new MapSnapshot(
                files,
                flushes.stream().map(Flush::job).toList(),
                runs.stream().map(SortedRun::info).toList(),
                header);
    }

    void moveObsoleteTo(List<Path> paths) {
        paths.addAll(obsolete);
        obsolete.clear();
    }

    void evictPages() {
        runs.forEach(SortedRun::evictPages);
    }

    /** Drops all layers. The next checkpoint deletes their files. */
    void clear() {
        jobs().forEach(job -> obsolete.add(files.run(job.id())));
        runs.forEach(run -> obsolete.add(files.run(run.info().id())));
        close();
        floor = 0;
    }

    /** Stops the background work and closes the files. */
    void close() {
        jobs().forEach(RunJob::cancel);
        runs.forEach(SortedRun::close);
        flushes.clear();
        merges.clear();
        runs.clear();
    }

    private List<RunJob> jobs() {
        List<RunJob> jobs = new ArrayList<>();
        flushes.forEach(flush -> jobs.add(flush.job()));
        merges.forEach(merge -> jobs.add(merge.job()));
        return jobs;
    }
}
