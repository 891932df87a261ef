package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.file.format.BlobName;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a replica's store had at its last checkpoint, from which another store of the same stream can start. They are read from the
 * files, which never hold an uncommitted change as part of a checkpoint, so the store may be open or not. Consumers and message ids are left
 * out: a repair fetches them as a whole. Blocks on disk I/O.
 */
public final class StoredPrefix {

    private final Disk disk;
    private final StreamFiles files;
    private final CheckpointFile checkpoint;

    private StoredPrefix(Disk disk, StreamFiles files, CheckpointFile checkpoint) {
        this.disk = disk;
        this.files = files;
        this.checkpoint = checkpoint;
    }

    /** The prefix in a store's directory; null if there is none, or if it has lost messages, which would look deleted. */
    public static @Nullable StoredPrefix find(Disk disk, Path directory, long asset) throws IOException {
        StreamFiles files = new StreamFiles(directory);
        try {
            CheckpointFile checkpoint = CheckpointFile.read(disk, files.checkpoint(), asset);
            return checkpoint.segments().isEmpty() || DamageLog.listsLosses(disk, files.lost())
                    ? null
                    : new StoredPrefix(disk, files, checkpoint);
        } catch (DamagedFileException | NoSuchFileException e) {
            return null;
        }
    }

    /** The sequence at which it ends. */
    public long lastSequence() {
        return checkpoint.last();
    }

    /** How many sequences a store that starts from it does not have to fetch. */
    public long knownSequences() {
        MissingData missing = new MissingData();
        missing.load(checkpoint.missing());
        return checkpoint.last() - missing.messages();
    }

    /**
     * Creates a store's directory without a description, durably. Fails if the store that it is read from has removed a file meanwhile.
     *
     * @param asset the id of the new store, which is not lower than that of the old one
     */
    public void write(Path directory, long asset, Executor background) throws IOException {
        StreamFiles made = new StreamFiles(directory);
        disk.createDirectories(made.messages());
        disk.createDirectories(made.consumers());
        List<SegmentEntry> segments = withNewestUnindexed();
        SegmentLinks links = new SegmentLinks(disk, files, made);
        SideBySide.run(
                background,
                segments.stream()
                        .<SideBySide.Work>map(segment -> () -> links.write(segment))
                        .toList());
        CheckpointFile atStartOfLog = new CheckpointFile(
                checkpoint.number(),
                0,
                checkpoint.last(),
                checkpoint.lastTime(),
                checkpoint.nextConsumer(),
                segments,
                checkpoint.missing());
        boolean hasBlobs = disk.list(made.messages()).stream().anyMatch(path -> BlobName.of(path) != null);
        FileFrame.replace(disk, made.checkpoint(), atStartOfLog.encode(asset, false, hasBlobs));
        made.sync(disk);
    }

    /** Both stores may append to the newest segment, so they must not share it. */
    private List<SegmentEntry> withNewestUnindexed() {
        List<SegmentEntry> segments = new ArrayList<>(checkpoint.segments());
        SegmentEntry newest = segments.remove(segments.size() - 1);
        segments.add(new SegmentEntry(
                newest.first(),
                newest.last(),
                newest.lastTime(),
                newest.generation(),
                newest.length(),
                newest.sealed(),
                false,
                newest.compressed()));
        return segments;
    }
}
