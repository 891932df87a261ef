package dev.natsbroker.broker.jetstream.blob;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The blob files in the directory of one log, {@code ID.blob}. The log says by <em>marks</em>, its positions or indexes, how long it needs
 * them. Thread-safe: the lane and the writer of a Raft log both place records, which only writes to the page cache. What blocks on the disk is
 * done without the lock.
 *
 * <p>A file ends in three steps. It takes no more records when it is full. It is <em>forgotten</em>, so that no more records are looked up in it,
 * when it may hold an erased or undone message. It is <em>released</em>, which deletes the log's name, when the log has dropped its last stub.
 */
public final class BlobFiles {
    public static final String SUFFIX = ".blob";

    private static final Pattern NAME = Pattern.compile("\\p{XDigit}{16}\\.blob");

    private final Disk disk;
    private final Path directory;
    private final BlobOptions options;
    private final Executor helpers;
    private final Object lock = new Object();
    private final BlobUses uses;
    private final BlobPlacement placement;
    private final Supplier<List<SideBySide.Work>> takeSyncs;

    /** @param helpers sync several files in parallel */
    public BlobFiles(Disk disk, Path directory, BlobOptions options, Executor helpers) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.helpers = helpers;
        this.uses = new BlobUses(disk, directory);
        this.placement = new BlobPlacement(options, uses);
        this.takeSyncs = uses::takeSyncs;
    }

    static Path path(Path directory, long id) {
        return directory.resolve(HexFormat.of().toHexDigits(id) + SUFFIX);
    }

    /** Whether a file in a log's directory is a blob file. */
    public static boolean isBlob(Path path) {
        return NAME.matcher(String.valueOf(path.getFileName())).matches();
    }

    BlobOptions options() {
        return options;
    }

    public boolean isEmpty() {
        return get(uses::isEmpty);
    }

    /** Whether records of this stream may be in blob files, or go there. Takes no lock, so that other streams never wait for the writer of the log. */
    public boolean isUsedBy(long stream) {
        return placement.isAdmitted(stream);
    }

    /** Finds or makes places for the records of a stream's tail. The stream forces the files that it refers to. */
    public void placeForStream(Pieces pieces, ByteBuffer bytes) throws IOException {
        if (pieces.size() > 0) {
            write(() -> placement.place(pieces.all(), bytes));
        }
    }

    /** Finds or makes places for one stream's pieces of a block. */
    void placeForLog(long mark, List<Piece> pieces, ByteBuffer bytes) throws IOException {
        write(() -> {
            placement.placeForLog(pieces, bytes);
            uses.use(mark, pieces);
        });
    }

    /** Gives out no more places in a stream's files that begin at or before {@code sequence}. */
    public void forget(long stream, long sequence) {
        change(() -> placement.forget(stream, sequence));
    }

    /** The same for all files, so that a {@link #release} of the marks so far deletes them. */
    public void forgetAll() {
        change(placement::forgetAll);
    }

    /** Records that the log has dropped its entries from {@code mark} on. */
    public void truncate(long mark) {
        forgetAll();
        change(() -> uses.truncate(mark));
    }

    /** Makes the records durable that stubs refer to so far. Called by the log's writer. */
    public void sync() throws IOException {
        List<SideBySide.Work> works = get(takeSyncs);
        if (works.size() == 1) {
            works.get(0).run();
        } else if (!works.isEmpty()) {
            SideBySide.run(helpers, works);
        }
    }

    /** Reads the bytes that a stub of this log stands for. */
    public Stub.Original restore(Stub stub) throws IOException {
        return stub.restore(disk, directory);
    }

    /** Records that a log that is being opened has this stub at {@code mark}. */
    public void found(long mark, Stub stub) {
        change(() -> uses.found(mark, stub));
    }

    /** Syncs the files that were {@link #found}, which a killed process may have left in the page cache, and deletes the others. */
    public void settle() throws IOException {
        Set<Path> needed = pathsUsedAfter(Long.MIN_VALUE);
        for (Path path : disk.list(directory)) {
            if (needed.contains(path)) {
                try (DiskFile file = disk.openExisting(path)) {
                    file.force();
                }
            } else if (isBlob(path) || BlobErasure.isUnfinished(path)) {
                disk.discard(path);
            }
        }
    }

    /** Lets streams look up the records in the files that were {@link #found} after {@code mark}; returns these streams. */
    public Set<Long> indexAfter(long mark) throws IOException {
        Set<Long> streams = new TreeSet<>();
        for (Blob blob : get(() -> uses.usedAfter(mark))) {
            ByteBuffer content = ByteBuffer.wrap(disk.exists(blob.path()) ? disk.read(blob.path()) : new byte[0]);
            OptionalLong stream = BlobHeader.streamOf(content);
            BlobIndex index = BlobIndex.of(blob, content);
            if (stream.isPresent() && index != null) {
                change(() -> placement.add(stream.getAsLong(), index));
                streams.add(stream.getAsLong());
            }
        }
        return streams;
    }

    /** The files that the log needs after {@code mark}. */
    public Set<Path> pathsUsedAfter(long mark) {
        return get(() -> uses.usedAfter(mark)).stream().map(Blob::path).collect(Collectors.toSet());
    }

    /** Deletes the log's names of the files that it does not need after {@code mark}. */
    public void release(long mark) throws IOException {
        List<Blob> needless = get(() -> {
            placement.release(mark);
            return uses.takeNeedless(mark);
        });
        for (Blob blob : needless) {
            blob.close();
            disk.discard(blob.path());
        }
    }

    /**
     * Like {@link #release}, but leaves nothing of the records up to {@code mark} under any of the log's names.
     *
     * @return false if the disk has no space to copy the records that share a file with them
     */
    public boolean erase(long mark) throws IOException {
        Map<Blob, Integer> shared = get(() -> {
            placement.forgetAll();
            return uses.partlyUsedAfter(mark);
        });
        release(mark);
        try {
            for (Map.Entry<Blob, Integer> each : shared.entrySet()) {
                BlobErasure.eraseBefore(disk, each.getKey(), each.getValue());
            }
        } catch (DiskFullException e) {
            return false;
        }
        disk.syncDirectory(directory);
        return true;
    }

    /** Closes and forgets all files, without deleting any. The log may be opened again afterwards. */
    public void close() {
        List<Blob> all = get(() -> {
            placement.clear();
            return uses.takeAll();
        });
        for (Blob blob : all) {
            try {
                blob.close();
            } catch (IOException e) {
                // what the log has acknowledged was synced before, and a stream that needs more learns of this by
                // Blob.force
            }
        }
    }

    private <T> T get(Supplier<T> query) {
        synchronized (lock) {
            return query.get();
        }
    }

    private void change(Runnable change) {
        synchronized (lock) {
            change.run();
        }
    }

    private void write(SideBySide.Work work) throws IOException {
        synchronized (lock) {
            work.run();
        }
    }
}
