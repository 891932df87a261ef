package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The segments' part of one checkpoint: filled by {@link SegmentCapture} on the lane, written on the sync thread. */
public final class SegmentCheckpoint {
    final Map<Segment, DiskFile> unforced = new LinkedHashMap<>();
    final List<Segment> indexed = new ArrayList<>();
    final List<Segment> unindexed = new ArrayList<>();
    final List<NewFile> indexFiles = new ArrayList<>();

    @Nullable
    NewFile deletionsCopy;

    final Map<Segment, SegmentErasure> erasures = new LinkedHashMap<>();
    SequenceSet takenErasures = new SequenceSet();
    final List<Compaction> compactions = new ArrayList<>();

    /** Syncs the segments that were written to, and writes index files; returns whether their directory needs a sync. */
    public boolean write(Disk disk) throws IOException {
        for (DiskFile file : unforced.values()) {
            file.force();
        }
        for (NewFile file : indexFiles) {
            FileFrame.replace(disk, file.path(), file.bytes());
        }
        return !unforced.isEmpty() || !indexFiles.isEmpty();
    }

    public void writeDeletionsCopy(Disk disk) throws IOException {
        if (deletionsCopy != null) {
            FileFrame.writeCopy(disk, deletionsCopy.path(), deletionsCopy.bytes());
        }
    }

    /** Overwrites erased messages and compacts segments, once the checkpoint is durable. */
    public void rewrite() throws IOException {
        for (SegmentErasure erasure : erasures.values()) {
            erasure.run();
        }
        for (Compaction compaction : compactions) {
            compaction.run();
        }
    }
}
