package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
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

    final Map<Segment, List<Integer>> erasures = new LinkedHashMap<>();
    List<MessageRemoval.Erasure> takenErasures = List.of();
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
    public void rewrite(Disk disk, StreamFiles files) throws IOException {
        for (Map.Entry<Segment, List<Integer>> erasure : erasures.entrySet()) {
            Segment segment = erasure.getKey();
            MessageRemoval.overwrite(disk, files.segment(segment.first, segment.generation), erasure.getValue());
        }
        for (Compaction compaction : compactions) {
            compaction.run();
        }
    }
}
