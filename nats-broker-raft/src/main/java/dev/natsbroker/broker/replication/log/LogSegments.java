package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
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

    private final Disk disk;
    private final Path directory;
    private final int segmentBytes;
    private final NavigableMap<Long, LogSegment> byFirst = new ConcurrentSkipListMap<>();
    private final Queue<Path> spares = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = SegmentOutput.newBuffer();
    private @Nullable SegmentOutput output;

    LogSegments(Disk disk, Path directory, int segmentBytes, List<LogSegment> recovered) {
        this.disk = disk;
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        recovered.forEach(segment -> byFirst.put(segment.first(), segment));
    }

    /** Returns when the entries are durable. */
    void append(List<Entry> entries) throws IOException {
        if (last().bytes() >= segmentBytes) {
            continueAt(last().next());
        }
        LogSegment segment = last();
        SegmentOutput open = requireNonNull(output);
        for (Entry entry : entries) {
            open.put(segment.headOf(entry));
            open.put(entry.data());
            segment.add(entry);
        }
        open.sync();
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
            try (DiskFile file = disk.openExisting(before.getValue().path())) {
                file.truncate(before.getValue().bytes());
                file.force();
            }
        }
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
        return holder.getValue().read(disk, from, to, bytesMax);
    }

    long bytes() {
        long bytes = 0;
        for (LogSegment segment : byFirst.values()) {
            bytes += segment.bytes();
        }
        return bytes;
    }

    /** The last index of the whole files that end more than {@code tailBytes} before the end of entry {@code index}; -1 if there are none. */
    long dispensable(long index, long tailBytes) {
        long kept = 0;
        for (LogSegment segment :
                byFirst.headMap(index + 1, true).descendingMap().values()) {
            kept += segment.startOf(Math.min(index + 1, segment.next()));
            if (kept >= tailBytes) {
                return segment.first() - 1;
            }
        }
        return -1;
    }

    /** Discards the files that begin at or before {@code index}. Some are recycled, because overwriting a file is cheapest. */
    void forget(long index) throws IOException {
        for (LogSegment segment : List.copyOf(byFirst.headMap(index, true).values())) {
            byFirst.remove(segment.first());
            if (spares.size() < SPARES_MAX) {
                Path spare = directory.resolve(segment.path().getFileName() + SPARE);
                disk.move(segment.path(), spare);
                spares.add(spare);
            } else {
                disk.delete(segment.path());
            }
        }
    }

    void deleteSpares() throws IOException {
        for (Path spare = spares.poll(); spare != null; spare = spares.poll()) {
            disk.delete(spare);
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
        closeOutput();
        deleteSpares();
    }
}
