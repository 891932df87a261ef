package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.blob.Stub;
import dev.natsbroker.broker.jetstream.journal.BlockReader.Block;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The blob files of a lane's journal during its recovery. Owned by the recovering thread. */
final class RecoveredBlobs {
    private final Disk disk;
    private final Path directory;
    private final BlobFiles blobs;
    private final List<Path> paths = new ArrayList<>();
    private final Map<Block, List<Path>> lackingRecords = new HashMap<>();

    RecoveredBlobs(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
        this.blobs = new BlobFiles(disk, directory, BlobOptions.NONE, Runnable::run);
    }

    void add(Path path) {
        paths.add(path);
    }

    /** Reads the records that the stub of a block refers to. */
    void check(Block block, Stub stub) throws IOException {
        Stub.Original original = blobs.restore(stub);
        if (!original.damaged().isEmpty()) {
            lackingRecords.put(block, stub.damagedFiles(original, directory));
        }
        blobs.found(block.end(), stub);
    }

    boolean lackRecordsOf(Block block) {
        return lackingRecords.containsKey(block);
    }

    /** The files that lack records of a block. */
    List<Path> damagedFilesOf(Block block) {
        return lackingRecords.getOrDefault(block, List.of());
    }

    /** Lets the assets refer to the records that they are about to replay: a copy might find no space. */
    void offerTo(LongFunction<? extends @Nullable JournaledAsset> assets) throws IOException {
        for (long stream : blobs.indexAfter(Long.MIN_VALUE)) {
            JournaledAsset asset = assets.apply(stream);
            if (asset != null) {
                asset.replayWith(blobs);
            }
        }
    }

    /**
     * Syncs the files. Those with records after {@code forced} are written again first: after a failed sync, the page cache shows what the disk
     * does not have, and no longer counts it as unwritten.
     */
    void force(long forced) throws IOException {
        Set<Path> unproven = blobs.pathsUsedAfter(forced);
        for (Path path : paths) {
            try (DiskFile file = disk.openExisting(path)) {
                if (unproven.contains(path)) {
                    file.write(ByteBuffer.wrap(disk.read(path)), 0);
                }
                file.force();
            }
        }
    }

    /** Deletes the journal's names of the files, or sets them aside. */
    void finish(boolean isDamaged) throws IOException {
        for (Path path : paths) {
            if (isDamaged) {
                disk.move(path, path.resolveSibling(path.getFileName() + BlockFormat.DAMAGED));
            } else {
                disk.discard(path);
            }
        }
    }
}
