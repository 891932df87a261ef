package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Writes and syncs the blocks that were placed in a file: one sync at a time, while further blocks collect for the next. Owned by the lane;
 * only {@link #force} runs on the sync thread, on the lists that were handed to it.
 */
final class GroupCommit {
    private final JournalSetup setup;
    private final JournalStatus status;
    private final BlobFiles blobs;
    private final LongConsumer onForced;
    private final Runnable force = this::force;
    private final Runnable forceDone = this::forceDone;
    private final List<BlockWriter> spares = new ArrayList<>();
    private List<BlockWriter> waiting = new ArrayList<>();
    private List<BlockWriter> writing = new ArrayList<>();
    private List<JournalFile> touched = new ArrayList<>();
    private List<JournalFile> forcing = new ArrayList<>();
    private long placed;
    private long target;
    private long forced;
    private boolean running;
    private boolean lacksSpace;
    private long syncs;
    private long syncNanos;
    private long longestSyncNanos;
    /** Handed over by the sync thread at the end of a sync. */
    private long lastSyncNanos;
    /** Handed over likewise: the number of blocks written. */
    private int blocksWritten;
    /** Handed over likewise: the synced position. */
    private long reached;

    /** @param onForced gets the synced position at the end of each sync, unless the journal has failed */
    GroupCommit(JournalSetup setup, JournalStatus status, LongConsumer onForced, long position, JournalFiles files) {
        this.blobs = files.blobs();
        this.setup = setup;
        this.status = status;
        this.onForced = onForced;
        placed = position;
        target = position;
        forced = position;
    }

    /** The position up to which everything is synced. */
    long forced() {
        return forced;
    }

    /** The position up to which everything is placed in a file, and written or about to be. */
    long placed() {
        return placed;
    }

    /** The statistics of the syncs. */
    JournalFigures figures(long waitingBytes, boolean overloaded, boolean full) {
        return new JournalFigures(
                syncs,
                syncNanos,
                longestSyncNanos,
                waitingBytes,
                overloaded,
                full,
                full ? setup.reserve().writeError() : null);
    }

    /** Whether a sync is in progress. */
    boolean isRunning() {
        return running;
    }

    /** Whether blocks wait to be written by the next sync. */
    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Whether blocks are not written yet: a later block must not be written before them, or a kill leaves a gap that looks like damage. */
    boolean hasUnwritten() {
        return !waiting.isEmpty() || !writing.isEmpty();
    }

    /** Whether the last sync ran out of space before writing all blocks; the next one retries the rest. */
    boolean lacksSpace() {
        return lacksSpace;
    }

    /** Records that a block ending at {@code position} was written to {@code file}. */
    void written(JournalFile file, long position) {
        placed = position;
        touch(file);
    }

    /** Queues a block that ends at {@code position} and is placed in {@code file}, to be written by the next sync. */
    void add(BlockWriter block, JournalFile file, long position) {
        waiting.add(block);
        written(file, position);
    }

    /** An empty block. */
    BlockWriter nextBlock() {
        return spares.isEmpty()
                ? new BlockWriter(setup.options().blockBytes(), setup.share().buffers())
                : spares.remove(spares.size() - 1);
    }

    /** Returns a block from {@link #nextBlock} that is not needed any more. */
    void giveBack(BlockWriter unused) {
        unused.clear();
        spares.add(unused);
    }

    private void touch(JournalFile file) {
        if (file.touch()) {
            touched.add(file);
        }
    }

    /** Writes and syncs everything that was placed, unless a sync is in progress. */
    void request() {
        if (running || touched.isEmpty() || status.hasFailed()) {
            return;
        }
        running = true;
        target = placed;
        List<JournalFile> files = touched;
        touched = forcing;
        forcing = files;
        for (int i = 0; i < files.size(); i++) {
            files.get(i).untouch();
        }
        List<BlockWriter> blocks = waiting;
        waiting = writing;
        writing = blocks;
        blocksWritten = 0;
        setup.sync().execute(force);
    }

    private void force() {
        long start = System.nanoTime();
        reached = target;
        try {
            writeBlocks();
        } catch (Throwable e) {
            status.failFromSync("write", e);
            return;
        }
        try {
            blobs.sync();
            for (int i = 0; i < forcing.size(); i++) {
                forcing.get(i).force();
            }
        } catch (Throwable e) {
            status.failFromSync("force", e);
            return;
        }
        lastSyncNanos = System.nanoTime() - start;
        setup.lane().execute(forceDone);
    }

    /** Writes as many blocks as there is space for. */
    private void writeBlocks() throws IOException {
        try {
            while (blocksWritten < writing.size()) {
                writing.get(blocksWritten).writeThrough();
                blocksWritten++;
            }
        } catch (DiskFullException e) {
            setup.reserve().refused(e);
            reached = writing.get(blocksWritten).position();
        }
    }

    /** Drops the unwritten blocks up to {@code position}, which a checkpoint covers. */
    void coveredUpTo(long position) {
        int covered = 0;
        while (covered < waiting.size() && waiting.get(covered).endPosition() <= position) {
            covered++;
        }
        reuse(waiting.subList(0, covered));
        lacksSpace = !waiting.isEmpty();
        touched.removeIf(file -> file.untouchIfNeedless(position)); // the file is about to be deleted or recycled
        placed = Math.max(placed, position);
        forced = Math.max(forced, position);
    }

    private void forceDone() {
        running = false;
        lacksSpace = blocksWritten < writing.size();
        reuse(writing.subList(0, blocksWritten));
        waiting.addAll(0, writing);
        writing.clear();
        if (lacksSpace) {
            forcing.forEach(this::touch);
        }
        forcing.clear();
        syncs++;
        syncNanos += lastSyncNanos;
        longestSyncNanos = Math.max(longestSyncNanos, lastSyncNanos);
        if (status.hasFailed()) {
            return;
        }
        forced = Math.max(forced, reached);
        onForced.accept(forced);
    }

    /** Gives back these blocks, and empties the list. */
    void reuse(List<BlockWriter> blocks) {
        for (int i = 0; i < blocks.size(); i++) {
            giveBack(blocks.get(i));
        }
        blocks.clear();
    }
}
