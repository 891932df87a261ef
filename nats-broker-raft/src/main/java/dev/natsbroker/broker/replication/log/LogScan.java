package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.replication.EntryData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Scans the files of a log when it is opened, to find its end. Owned by the opening thread. */
final class LogScan {
    private final Disk disk;
    private final Path directory;
    private final EntryData entryData;
    private final ByteBuffer window = ByteBuffer.allocate(Entry.BYTES_MAX + LogSegment.HEAD_BYTES);
    private final List<LogSegment> segments = new ArrayList<>();
    private LogIndex logIndex;

    LogScan(LogDirectory place, LogBase base) {
        this.disk = place.disk();
        this.directory = place.path();
        this.entryData = place.entryData();
        this.logIndex = LogIndex.of(base);
    }

    /** Reads up to the first invalid record or {@code indexMax}; fails if less is there than was synced. */
    void run(long indexMax) throws IOException {
        long synced = SyncedMark.read(disk, directory);
        findSegments();
        for (int i = 0; i < segments.size(); i++) {
            LogSegment segment = segments.get(i);
            requireEntriesUpTo(segment.first() - 1);
            read(segment, i + 1 < segments.size() ? segments.get(i + 1).first() - 1 : indexMax);
        }
        requireEntriesUpTo(synced);
        entryData.opened();
        if (!segments.isEmpty()) {
            settle(segments.get(segments.size() - 1));
        }
    }

    LogIndex logIndex() {
        return logIndex;
    }

    List<LogSegment> segments() {
        return segments;
    }

    private void findSegments() throws IOException {
        for (Path path : disk.list(directory)) {
            if (path.toString().endsWith(LogSegments.SPARE)) {
                disk.discard(path);
            }
        }
        for (LogSegment segment : LogSegment.list(disk, directory)) {
            if (segment.first() > logIndex.base().index()) {
                segments.add(segment);
            } else {
                disk.discard(segment.path());
            }
        }
    }

    private void requireEntriesUpTo(long index) throws DamagedLogException {
        if (logIndex.last().index() < index) {
            throw new DamagedLogException("the log in " + directory + " is readable up to entry "
                    + logIndex.last().index() + ", but was synced up to " + index);
        }
    }

    private void read(LogSegment segment, long indexMax) throws IOException {
        try (DiskFile file = disk.openExisting(segment.path())) {
            window.limit(0);
            while (segment.next() <= indexMax) {
                StoredEntry stored = next(segment, file);
                Entry entry = stored == null ? null : stored.restore(entryData);
                if (stored == null || entry == null) {
                    return;
                }
                if (stored.isStub()) {
                    entryData.found(entry.index(), stored.entry().data());
                }
                segment.add(stored, entry.length());
                logIndex = logIndex.with(entry);
            }
        }
    }

    private @Nullable StoredEntry next(LogSegment segment, DiskFile file) throws IOException {
        StoredEntry entry = segment.parse(window, segment.next());
        if (entry != null) {
            return entry;
        }
        file.read(window.clear(), segment.bytes());
        return segment.parse(window.flip(), segment.next());
    }

    /** Syncs what a killed process left in the page cache, which counts as durable from now on. */
    private void settle(LogSegment last) throws IOException {
        try (DiskFile file = disk.openExisting(last.path())) {
            file.truncate(last.bytes());
            file.force();
        }
    }
}
