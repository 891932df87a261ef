package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.replication.EntryData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The segment files of a log. One thread at a time changes the tail, and one the head; any thread reads. */
final class LogSegments implements AutoCloseable {
    static final String SPARE = ".spare";
    private static final int SPARES_MAX = 8;
    private static final int COPY_BYTES = 1 << 20;

    private final Disk disk;
    private final Path directory;
    private final int segmentBytes;
    private final EntryData entryData;
    private final NavigableMap<Long, LogSegment> byFirst = new ConcurrentSkipListMap<>();
    private final Queue<Path> spares = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = SegmentOutput.newBuffer();
    private @Nullable SegmentOutput output;

    LogSegments(LogDirectory place, List<LogSegment> recovered) {
        this.disk = place.disk();
        this.directory = place.path();
        this.segmentBytes = place.segmentBytes();
        this.entryData = place.entryData();
        recovered.forEach(segment -> byFirst.put(segment.first(), segment));
    }

    /** Returns when the entries are durable. */
    void append(List<Entry> entries) throws IOException {
        if (last().wholeBytes() >= segmentBytes) {
            continueAt(last().next());
        }
        LogSegment segment = last();
        SegmentOutput open = requireNonNull(output);
        for (Entry entry : entries) {
            StoredEntry stored = StoredEntry.of(entry, entryData);
            open.put(segment.headOf(stored));
            open.put(stored.entry().data());
            segment.add(stored, entry.length());
        }
        open.flush();
        entryData.sync(); // in between, so that the file system commits both files at once
        open.force();
    }

    private LogSegment last() {
        return requireNonNull(byFirst.lastEntry()).getValue();
    }

    /** Durably drops the entries from {@code index} on. No file is truncated: a segment ends where the next one begins. */
    void continueAt(long index) throws IOException {
        closeOutput();
        List<LogSegment> dropped =
                List.copyOf(byFirst.tailMap(index, true).descendingMap().values());
        for (LogSegment segment : dropped) {
            cutBefore(segment);
            disk.delete(segment.path());
            disk.syncDirectory(directory);
            byFirst.remove(segment.first());
        }
        if (!byFirst.isEmpty()) {
            last().endBefore(index);
        }
        begin(LogSegment.beginningAt(index, directory));
    }

    /** Truncates the previous file, whose entries superseded by {@code segment} must not reappear when that is deleted. */
    private void cutBefore(LogSegment segment) throws IOException {
        Map.Entry<Long, LogSegment> before = byFirst.lowerEntry(segment.first());
        if (before != null) {
            cut(before.getValue());
        }
    }

    private void cut(LogSegment segment) throws IOException {
        try (DiskFile file = disk.openExisting(segment.path())) {
            file.truncate(segment.bytes());
            file.force();
        }
    }

    /** Truncates each file but the last to its entries: what follows them in a recycled file is from an earlier use. */
    void cutRemains() throws IOException {
        for (LogSegment segment : byFirst.headMap(byFirst.lastKey()).values()) {
            cut(segment);
        }
    }

    /**
     * Makes a file begin after {@code index}, which is not in the last one, by copying the entries that follow it in its file. The original stays,
     * and ends where the copy begins.
     *
     * @return false if there is no space
     */
    boolean splitAfter(long index) throws IOException {
        LogSegment whole = requireNonNull(byFirst.floorEntry(index + 1)).getValue();
        if (whole.first() > index) {
            return true;
        }
        LogSegment rest = LogSegment.beginningAt(index + 1, directory);
        Path unfinished = spareOf(rest);
        try {
            copy(whole, rest, unfinished);
        } catch (DiskFullException e) {
            disk.discard(unfinished);
            return false;
        }
        disk.move(unfinished, rest.path());
        disk.syncDirectory(directory);
        byFirst.put(rest.first(), rest);
        return true;
    }

    private void copy(LogSegment whole, LogSegment rest, Path path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            while (rest.next() < whole.next()) {
                int start = rest.bytes();
                List<StoredEntry> entries =
                        whole.read(disk, entryData, rest.next(), whole.next() - 1, COPY_BYTES).stream()
                                .map(entry -> new StoredEntry(entry, false))
                                .toList();
                entries.forEach(stored -> rest.add(stored, stored.entry().length()));
                ByteBuffer records = ByteBuffer.allocate(rest.bytes() - start);
                entries.forEach(stored -> records.put(rest.headOf(stored))
                        .put(stored.entry().data().duplicate()));
                file.write(records.flip(), start);
            }
            file.force();
        }
    }

    /** A file of this name is deleted when the log is opened. */
    private Path spareOf(LogSegment segment) {
        return directory.resolve(segment.path().getFileName() + SPARE);
    }

    private void begin(LogSegment segment) throws IOException {
        Path spare = spares.poll();
        if (spare != null) {
            disk.move(spare, segment.path());
        }
        output = new SegmentOutput(disk, segment.path(), buffer);
        disk.syncDirectory(directory);
        byFirst.put(segment.first(), segment);
    }

    List<Entry> read(long from, long to, int bytesMax) throws IOException {
        Map.Entry<Long, LogSegment> holder = byFirst.floorEntry(from);
        if (holder == null) {
            throw new DamagedLogException("no file in " + directory + " has entry " + from);
        }
        try {
            return holder.getValue().read(disk, entryData, from, to, bytesMax);
        } catch (IOException e) {
            if (holder.equals(byFirst.floorEntry(from))) {
                throw e;
            }
            return read(from, to, bytesMax); // the file was split meanwhile
        }
    }

    long bytes() {
        long bytes = 0;
        for (LogSegment segment : byFirst.values()) {
            bytes += segment.wholeBytes();
        }
        return bytes;
    }

    /** About the size of the spare files. */
    long spareBytes() {
        return (long) spares.size() * segmentBytes;
    }

    /** The index at which the last file begins; -1 while the log is replacing all its files. */
    long newest() {
        var last = byFirst.lastEntry();
        return last == null ? -1 : last.getKey();
    }

    /** The last index of the whole files that end more than {@code tailBytes} before the end of entry {@code index}; -1 if there are none. */
    long dispensable(long index, long tailBytes) {
        long kept = 0;
        for (LogSegment segment :
                byFirst.headMap(index + 1, true).descendingMap().values()) {
            kept += segment.wholeBytesBefore(Math.min(index + 1, segment.next()));
            if (kept >= tailBytes) {
                return segment.first() - 1;
            }
        }
        return -1;
    }

    /** Discards the files that begin at or before {@code index}. If it {@code recycles}, some become spares: overwriting a file is cheapest. */
    void forget(long index, boolean recycles) throws IOException {
        for (LogSegment segment : List.copyOf(byFirst.headMap(index, true).values())) {
            byFirst.remove(segment.first());
            if (recycles && spares.size() < SPARES_MAX) {
                recycle(segment);
            } else {
                disk.discard(segment.path());
            }
        }
        entryData.release(index);
    }

    private void recycle(LogSegment segment) throws IOException {
        Path spare = spareOf(segment);
        try {
            disk.move(segment.path(), spare);
            spares.add(spare);
        } catch (IOException e) {
            disk.discard(segment.path(), spare);
        }
    }

    void deleteSpares() throws IOException {
        for (Path spare = spares.poll(); spare != null; spare = spares.poll()) {
            disk.discard(spare);
        }
    }

    private void closeOutput() throws IOException {
        SegmentOutput open = output;
        output = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        entryData.close();
        closeOutput();
        deleteSpares();
    }
}
