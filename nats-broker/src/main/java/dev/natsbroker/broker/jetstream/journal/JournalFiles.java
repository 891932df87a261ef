package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.journal.legacy.DowngradeGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The files of a lane's journal: those in use, the last of which is written, and the spares. Owned by the lane. */
final class JournalFiles {
    private final Disk disk;
    private final Path directory;
    private final JournalOptions options;
    private final LongSupplier salts;
    /** False with a sync interval: a write then counts as durable, and the page cache accepts it without blocking. */
    private final boolean through;

    private final Deque<JournalFile> inUse = new ArrayDeque<>();
    private final Deque<JournalFile> spares = new ArrayDeque<>();
    private final BlobFiles blobs;
    private long nextGeneration;

    /** No file in use has an entry before this position. */
    private long releasedTo;

    /** A file that may hold entries before this position takes no more blocks, and is not reused. Read by the sync thread, too. */
    private volatile long erasedBefore;

    JournalFiles(Disk disk, Path directory, JournalSetup setup, long firstGeneration) {
        this.disk = disk;
        this.directory = directory;
        this.options = setup.options();
        this.salts = setup.salts();
        this.through = options.syncPolicy().isAlways();
        this.nextGeneration = firstGeneration;
        Executor helpers = Objects.requireNonNullElse(setup.sync().helpers(), Runnable::run);
        this.blobs = new BlobFiles(disk, directory, options.blobs(), helpers);
    }

    BlobFiles blobs() {
        return blobs;
    }

    /** The position up to which no file in use refers to a blob file. */
    long releasedTo() {
        return releasedTo;
    }

    /** The position after the last block that is placed in a file. */
    long endPosition() {
        JournalFile current = current();
        return current == null ? releasedTo : current.endPosition();
    }

    /** Ends the blob files with a file that is erased, so that no later entry keeps them. */
    void endBlobsIfErased() {
        JournalFile current = current();
        if (current != null && isErased(current)) {
            blobs.forgetAll();
        }
    }

    void requireRecovered() throws IOException {
        for (Path path : disk.list(directory)) {
            String name = String.valueOf(path.getFileName());
            if (FileId.parse(path) != null && !DowngradeGuard.isAt(path) && name.endsWith(BlockFormat.IN_USE)) {
                throw new IllegalStateException(
                        "The journal in " + directory + " has not been recovered: it holds " + name);
            }
        }
    }

    /** Ends the use of all files that may hold entries before {@code position}. */
    void eraseBefore(long position) {
        erasedBefore = position;
    }

    /** Whether a file is to be deleted because of {@link #eraseBefore}. */
    boolean isErased(JournalFile file) {
        return file.mayHoldEntriesBefore(erasedBefore);
    }

    /** Whether the next block may go into {@code file}, if it fits. */
    boolean takesBlocks(JournalFile file) {
        return !file.isEnded() && !isErased(file);
    }

    /** Removes the spares that are {@code unwanted}. */
    List<JournalFile> takeSpares(Predicate<JournalFile> unwanted) {
        List<JournalFile> taken = spares.stream().filter(unwanted).toList();
        spares.removeAll(taken);
        return taken;
    }

    /** The file that is written; null before the first block and after everything was retired. */
    @Nullable
    JournalFile current() {
        return inUse.peekLast();
    }

    /** Whether the sync thread is writing with direct I/O right now, so that a buffered write would block on the disk. */
    boolean areWrittenPastCache(boolean forceRuns) {
        JournalFile current = current();
        return current != null && current.isWrittenPastCache(forceRuns);
    }

    /** The path of a file in use that leads to it no longer, or null. */
    @Nullable
    Path displaced() {
        for (JournalFile file : inUse) {
            if (!file.isInPlace()) {
                return directory.resolve(file.id().name(BlockFormat.IN_USE));
            }
        }
        return null;
    }

    int inUseCount() {
        return inUse.size();
    }

    /** Records durably that the journal is not needed up to {@code position}. Called on any thread. */
    void markCheckpoint(long position) throws IOException {
        CheckpointMarker.write(disk, directory, position);
    }

    /** Starts the next file, with space for a block that begins at {@code position}. Nothing of it is durable until it is synced. */
    JournalFile next(long blockBytes, long position) throws IOException {
        long capacity = Math.max(options.fileBytes(), BlockFormat.alignUp(BlockFormat.FILE_HEADER_BYTES + blockBytes));
        FileId id = new FileId(nextGeneration, salts.getAsLong());
        JournalFile spare = capacity == options.fileBytes() ? spares.peek() : null;
        JournalFile file = spare != null
                ? spare
                : new JournalFile(disk, directory.resolve(id.name(BlockFormat.SPARE)), id, capacity, position, through);
        try {
            file.begin(id, capacity);
        } catch (IOException e) {
            if (spare == null) {
                file.delete();
            }
            throw e;
        }
        if (spare != null) {
            spares.remove();
        }
        nextGeneration++;
        inUse.add(file);
        return file;
    }

    /** Releases the files that end at or before {@code position}, and the one that is being written only if {@code all} or it takes no more blocks. */
    List<JournalFile> release(long position, boolean all) {
        endBlobsIfErased();
        List<JournalFile> released = new ArrayList<>();
        JournalFile last = inUse.peekLast();
        for (Iterator<JournalFile> files = inUse.iterator(); files.hasNext(); ) {
            JournalFile file = files.next();
            if (file.endPosition() <= position && (all || file != last || !takesBlocks(file))) {
                files.remove();
                released.add(file);
                releasedTo = Math.max(releasedTo, file.endPosition());
            }
        }
        releasedTo = inUse.isEmpty() ? position : releasedTo;
        return released;
    }

    /** How many more spares to keep; {@code few} is set when the disk is full. */
    int sparesWanted(boolean few) {
        int max = few ? Math.min(1, options.sparesMax()) : options.sparesMax();
        return Math.max(0, max - spares.size());
    }

    /** Removes all spares but one. */
    List<JournalFile> takeSurplusSpares() {
        List<JournalFile> surplus = new ArrayList<>();
        while (spares.size() > 1) {
            surplus.add(spares.removeLast());
        }
        return surplus;
    }

    void addSpares(List<JournalFile> files) {
        spares.addAll(files);
    }

    /**
     * On the sync thread: turns at most {@code wanted} of the {@code released} files of the usual size into spares, and deletes the others.
     *
     * @param most how many bytes of a spare are kept
     */
    List<JournalFile> retire(List<JournalFile> released, int wanted, ToLongFunction<JournalFile> most)
            throws IOException {
        List<JournalFile> kept = new ArrayList<>();
        for (JournalFile file : released) {
            if (kept.size() < wanted
                    && file.capacity() == options.fileBytes()
                    && !isErased(file)
                    && file.retire(most.applyAsLong(file))) {
                kept.add(file);
            } else {
                file.delete();
            }
        }
        return kept;
    }

    /** Closes all files, and deletes the spares; the first failure is thrown when all have been tried. */
    void close() throws IOException {
        blobs.close();
        IOException failure = null;
        List<JournalFile> all = new ArrayList<>(inUse);
        all.addAll(spares);
        for (JournalFile file : all) {
            try {
                if (spares.contains(file)) {
                    file.delete();
                } else {
                    file.close();
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        inUse.clear();
        spares.clear();
        if (failure != null) {
            throw failure;
        }
    }
}
