package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentFile;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Removes a stream's obsolete files when it is opened. Used by one thread, once. */
final class OrphanFiles {
    private final StoreContext context;
    private final SegmentSuffix rest;
    private final FoundFiles found;
    private final Disk disk;

    OrphanFiles(StoreContext context, SegmentSuffix rest, FoundFiles found) {
        this.context = context;
        this.rest = rest;
        this.found = found;
        this.disk = context.disk();
    }

    /** Removes incompletely written files. */
    void removeUnfinished() throws IOException {
        removeUnfinished(found.own());
        removeUnfinished(found.messages());
        removeUnfinished(found.consumers());
        rest.removeIfNeedless(found.messages());
    }

    private void removeUnfinished(List<Path> files) throws IOException {
        for (Path path : files) {
            if (FileFrame.isTemporary(path)) {
                disk.discard(path);
            }
        }
    }

    /** Removes segments and indexes that the checkpoint does not reference: replaced ones, and new ones that the journal holds as well. */
    void removeUnnamed(CheckpointFile checkpoint) throws IOException {
        Set<Path> named = new HashSet<>();
        for (SegmentEntry segment : checkpoint.segments()) {
            named.add(context.files().segment(segment.first(), segment.generation()));
            named.add(context.files().index(segment.first(), segment.generation()));
        }
        for (Path path : found.messages()) {
            if (named.contains(path)) {
                continue;
            }
            if (StreamFiles.indexName(path) != null) {
                disk.discard(path);
            } else if (StreamFiles.segmentName(path) != null) {
                removeIfOurs(path, isSuperseded(path, checkpoint));
            }
        }
    }

    /**
     * Without a checkpoint file: truncates the segments at a known end, because a leader writes data there that may never be committed.
     *
     * @param end null if it is unknown; no segment is used then
     */
    void cutAfter(Inventory.@Nullable Extent end) throws IOException {
        for (Path path : found.messages()) {
            StreamFiles.SegmentName name = StreamFiles.segmentName(path);
            if (name != null && end == null) {
                FileFrame.putAside(disk, path);
            } else if (name != null && end != null) {
                cut(path, name, end);
            }
        }
        disk.syncDirectory(context.files().messages());
    }

    /** Whether the checkpoint covers its first sequence. A later segment might be taken for the end of the stream if it stayed. */
    private static boolean isSuperseded(Path path, CheckpointFile checkpoint) {
        StreamFiles.SegmentName name = Objects.requireNonNull(StreamFiles.segmentName(path));
        return name.first() <= checkpoint.last();
    }

    private void remove(Path segment, boolean isSuperseded) throws IOException {
        if (isSuperseded) {
            disk.discard(segment);
        } else {
            disk.delete(segment);
        }
    }

    private void cut(Path path, StreamFiles.SegmentName name, Inventory.Extent end) throws IOException {
        if (name.first() > end.segment() || name.first() == end.segment() && name.generation() > end.generation()) {
            disk.delete(path);
        } else if (name.first() == end.segment() && name.generation() == end.generation()) {
            try (SegmentFile file = SegmentFile.open(disk, path)) {
                file.truncate(Math.min(file.size(), end.length()));
                file.sync().run();
            }
        }
    }

    /**
     * Removes the blob files that no loaded segment refers to, and the companions of all other segments.
     *
     * @param mayHoldLost whether a segment is shorter than it should be: its extents may be lost, and the files are kept under other names
     */
    void removeUnlinked(Segments segments, BlobLinks links, boolean mayHoldLost) throws IOException {
        Set<Path> withBlobs = segments.all().stream()
                .filter(segment -> !segment.blobs.isEmpty())
                .map(segments::path)
                .collect(Collectors.toSet());
        for (Path path : found.messages()) {
            BlobName blob = BlobName.of(path);
            Path segment = StreamFiles.segmentOfCompanion(path);
            boolean isUnlinked = blob != null ? !links.has(blob) : segment != null && !withBlobs.contains(segment);
            if (isUnlinked && mayHoldLost) {
                FileFrame.putAside(disk, path);
            } else if (isUnlinked) {
                disk.discard(path);
            }
        }
    }

    /** Creates the own file of a segment that has lost only that, so that the rest is read. */
    void mendMissing(List<Segment> expected) throws IOException {
        Set<Path> present = Set.copyOf(found.messages());
        for (Segment segment : expected) {
            Path path = context.files().segment(segment.first, segment.generation);
            if (!present.contains(path)
                    && StreamFiles.companionsOf(path).stream().anyMatch(present::contains)) {
                disk.open(path).close();
            }
        }
    }

    private void removeIfOurs(Path path, boolean isSuperseded) throws IOException {
        SegmentHeader header;
        boolean isBlank;
        try (DiskFile file = disk.openExisting(path)) {
            header = SegmentHeader.read(file, path);
            isBlank = header == null && SegmentHeader.isBlank(file);
        }
        if (header != null && !context.owns(header.asset())) {
            context.damage().report(path + " belongs to stream number " + header.asset() + ": left as it is");
        } else if (!rest.keep(path)) {
            if (header != null || isBlank) {
                remove(path, isSuperseded);
            } else {
                FileFrame.putAside(disk, path);
                context.damage().mended(path + " is damaged and not needed: kept with the suffix .damaged");
            }
        }
    }
}
