package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.blob.Blob;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The segments' part of one checkpoint: filled by {@link SegmentCapture} on the lane, written on the sync thread. */
public final class SegmentCheckpoint {
    final Map<Segment, SideBySide.Work> unforced = new LinkedHashMap<>();
    Set<Blob> unforcedBlobs = Set.of();
    final List<Segment> indexed = new ArrayList<>();
    final List<Segment> unindexed = new ArrayList<>();
    final List<NewFile> indexFiles = new ArrayList<>();

    @Nullable
    NewFile deletionsCopy;

    final Map<Segment, SegmentErasure> erasures = new LinkedHashMap<>();
    final List<BlobRewrite> blobRewrites = new ArrayList<>();

    /** Set on the sync thread, and read when the checkpoint is done. */
    boolean isErasurePostponed;

    SequenceSet takenErasures = new SequenceSet();
    final List<Compaction> compactions = new ArrayList<>();

    /** Whether it follows a {@link ShrinkPlan}. */
    boolean shrinks;

    /** What the compactions would free or compress that are left to later checkpoints. */
    long leftBytes;

    /** The files of a newest segment that it replaces. The next checkpoint deletes them, as after a compaction. */
    List<Path> replaced = List.of();

    /** Syncs the segments that were written to, and writes index files; returns whether their directory needs a sync. */
    public boolean write(Disk disk) throws IOException {
        for (Blob blob : unforcedBlobs) {
            blob.force();
        }
        for (SideBySide.Work sync : unforced.values()) {
            sync.run();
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
        if (takenErasures.count() > 0) {
            replaceFiles(disk, files);
        }
        for (SegmentErasure erasure : erasures.values()) {
            if (!erasure.replacesFile()) {
                erasure.run();
            }
        }
        for (Compaction compaction : compactions) {
            compaction.run();
        }
    }

    /** A lack of space must not fail the checkpoint, which is what frees space. A marker has the next start take the erasure up again. */
    private void replaceFiles(Disk disk, StreamFiles files) throws IOException {
        List<SegmentErasure> replacing =
                erasures.values().stream().filter(SegmentErasure::replacesFile).toList();
        for (BlobRewrite rewrite : blobRewrites) {
            isErasurePostponed |= !rewrite.run();
        }
        for (SegmentErasure erasure : replacing) {
            isErasurePostponed |= !erasure.run();
        }
        if (isErasurePostponed) {
            disk.open(files.postponedErasure()).close();
        }
        if (!blobRewrites.isEmpty() || !replacing.isEmpty()) {
            disk.syncDirectory(files.messages());
        }
        if (!isErasurePostponed && disk.exists(files.postponedErasure())) {
            disk.delete(files.postponedErasure());
        }
    }
}
