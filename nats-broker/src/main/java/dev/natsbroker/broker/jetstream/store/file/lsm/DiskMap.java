package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from byte strings to lists of numbers, in bounded memory. Changes go into a {@link Memtable}, which becomes a {@link SortedRun} when
 * it is full, and at each checkpoint. The map has no log: a recovery opens it at a checkpoint, and the stream's journal repeats the later changes.
 * Owned by the stream's lane.
 *
 * <p>After an {@link IOException} the map must be {@linkplain #clear cleared} and rebuilt.
 */
public final class DiskMap {

    /** Visits entries in the order of their keys. It may use the map, even change it. */
    @FunctionalInterface
    public interface Visitor {
        /**
         * Returns whether to continue.
         *
         * @param key begins with the key; valid during the call only
         * @param value empty for a removed entry, which is visited so that the caller can bound its work
         */
        boolean entry(byte[] key, int length, MapValue value);
    }

    /** The number of changes after which finished background work is installed. */
    private static final int MAINTENANCE_INTERVAL = 4096;

    private final Executor background;
    private final IndexMemory.Share share;
    private RunSet runs;
    private Memtable memtable = new Memtable();
    private @Nullable Path manifest;

    /** Counts everything that invalidates a cursor. */
    private long changes;

    /** Creates an empty map, which creates {@code directory} when it needs a file. */
    DiskMap(Disk disk, Path directory, IndexMemory memory, Executor background) {
        this.background = background;
        this.share = memory.newMemtableShare();
        this.runs = new RunSet(
                new RunFiles(disk, directory, memory, memory.options().seed()), background);
    }

    /**
     * Opens the map as of a checkpoint, and deletes all its other files.
     *
     * @param checkpoint null if it is unknown
     * @return the header of its manifest; null if there is no usable one, in which case the map is empty
     */
    public @Nullable ByteBuffer open(FoundFiles found, long asset, @Nullable CheckpointFile checkpoint)
            throws IOException {
        RunFiles files = runs.files();
        if (!found.own().contains(files.directory())) {
            return null;
        }
        List<Path> unused = new ArrayList<>(files.disk().list(files.directory()));
        MapManifest opened = checkpoint == null ? null : openRuns(asset, checkpoint);
        if (opened != null) {
            unused.remove(manifest);
            opened.runs().forEach(run -> unused.remove(files.run(run.id())));
        }
        for (Path path : unused) {
            if (checkpoint == null || files.isManifestFrom(path, checkpoint.number())) {
                files.disk().delete(path);
            } else {
                files.disk().discard(path);
            }
        }
        if (!unused.isEmpty()) {
            files.disk()
                    .syncDirectory(files.directory()); // a later checkpoint of the same number must not find them again
        }
        return opened == null ? null : Bytes.wrap(opened.header());
    }

    private @Nullable MapManifest openRuns(long asset, CheckpointFile checkpoint) throws IOException {
        RunFiles files = runs.files();
        try {
            MapManifest listed = MapManifest.read(files.disk(), files.manifest(checkpoint.number()), asset);
            if (listed.position() != checkpoint.position()) {
                return null;
            }
            runs = new RunSet(files.withSeed(listed.seed()), background);
            runs.open(listed.runs());
            manifest = files.manifest(checkpoint.number());
            return listed;
        } catch (DamagedFileException | NoSuchFileException e) {
            runs.close();
            return null;
        }
    }

    /** Reads the value of a key; returns whether there is one. */
    public boolean get(byte[] key, int offset, int length, MapValue into) throws IOException {
        int hash = runs.files().hash(key, offset, length);
        return (memtable.get(key, offset, length, hash, into) || runs.get(key, offset, length, hash, into))
                && isLive(into);
    }

    private boolean isLive(MapValue value) {
        return !value.isEmpty() && value.get(0) >= runs.floor();
    }

    /** Sets the value of a key; an empty one removes it. */
    public void put(byte[] key, int offset, int length, MapValue value) throws IOException {
        memtable.put(key, offset, length, runs.files().hash(key, offset, length), value);
        boolean isFull = !share.allows(memtable.bytes());
        if (isFull) {
            flush();
        }
        if (++changes % MAINTENANCE_INTERVAL == 0 || isFull) {
            runs.maintain();
        }
    }

    private void flush() {
        if (!memtable.isEmpty()) {
            runs.flush(memtable);
            dropMemtable();
        }
    }

    private void dropMemtable() {
        memtable = new Memtable();
        share.release();
        changes++;
    }

    /** Removes all entries whose first number is below {@code floor}, in constant time. That number must never decrease for a key. */
    public void expireBelow(long floor) {
        runs.floor(floor);
    }

    /** Visits the entries from a key on. */
    public void scan(byte[] from, Visitor visitor) throws IOException {
        MapValue value = new MapValue();
        byte[] key = from;
        KeyCursor cursor = newCursor();
        for (boolean more = cursor.seek(from, 0, from.length); more; ) {
            int length = cursor.keyLength;
            key = key == from || key.length < length ? new byte[2 * length] : key;
            System.arraycopy(cursor.key, cursor.keyOffset, key, 0, length);
            long before = changes;
            if (!visitor.entry(key, length, isLive(cursor.valueInto(value)) ? value : value.clear())) {
                return;
            }
            if (changes == before) {
                more = cursor.next();
            } else {
                cursor = newCursor();
                more = cursor.seekAfter(key, 0, length);
            }
        }
    }

    private KeyCursor newCursor() {
        List<KeyCursor> sources = new ArrayList<>(List.of(memtable.cursor()));
        runs.addCursorsTo(sources);
        return new MergedCursor(sources);
    }

    /** Installs finished background work. To be called every few seconds, and after a checkpoint. */
    public void maintain() throws IOException {
        changes++;
        runs.maintain();
    }

    /** Has {@link #maintain} rewrite the runs if they hold half as many entries again as the map has keys. */
    public void shrinkTo(long keys) {
        if (runs.entries() > keys + keys / 2) {
            flush();
            runs.mergeAll();
        }
    }

    /** Whether the next checkpoint deletes runs. */
    public boolean hasObsoleteFiles() {
        return runs.hasObsolete();
    }

    /** Frees the cached pages of a map that is not in use. */
    public void evictPages() {
        runs.evictPages();
    }

    /** Captures the current entries, with a header that {@link #open} returns. */
    public MapSnapshot snapshot(byte[] header) {
        flush();
        return runs.snapshot(header);
    }

    /**
     * Adds the files that a checkpoint makes unnecessary to {@code obsolete}.
     *
     * @param hasManifest whether it writes a {@link #snapshot}
     */
    public void supersede(long checkpoint, boolean hasManifest, List<Path> obsolete) {
        runs.moveObsoleteTo(obsolete);
        if (manifest != null) {
            obsolete.add(manifest);
        }
        manifest = hasManifest ? runs.files().manifest(checkpoint) : null;
    }

    /** Removes all entries. */
    public void clear() {
        runs.clear();
        dropMemtable();
    }

    /** Stops the background work, and releases files and memory. */
    public void close() {
        runs.close();
        dropMemtable();
    }
}
