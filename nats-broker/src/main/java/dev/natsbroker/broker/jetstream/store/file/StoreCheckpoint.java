package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.ids.IdCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One checkpoint of a stream: captured on its lane, written on the sync thread, completed on the lane. It is written in this order:
 *
 * <ol>
 *   <li>sync the segments that were written to;
 *   <li>write index files, message ids and the stream's description as temporary files, sync and rename them, and sync the directories;
 *   <li>do the same with the {@link CheckpointFile}, which commits the new state;
 *   <li>do the same with the consumers;
 *   <li>remove the files that the new state does not reference, overwrite erased messages, and compact segments with many deleted messages
 *       into new files that the next checkpoint will reference.
 * </ol>
 */
final class StoreCheckpoint {

    private final StoreContext context;
    private final StoreHealth health;

    final SegmentCheckpoint segments = new SegmentCheckpoint();
    ConsumerCheckpoint consumers = new ConsumerCheckpoint();

    IdCheckpoint ids = new IdCheckpoint();

    /** Write the manifests of the indexes on disk. */
    final List<SideBySide.Work> indexes = new ArrayList<>();

    @Nullable
    NewFile noteFile;

    @Nullable
    NewFile lostFile;

    List<NewFile> streamFiles = List.of();

    @Nullable
    NewFile checkpointFile;

    final List<Path> obsolete = new ArrayList<>();

    @Nullable
    DiskFullException full;

    /** The failure that prevents further writes, or null. */
    @Nullable
    StoreFailedException failed;

    StoreCheckpoint(StoreContext context, StoreHealth health) {
        this.context = context;
        this.health = health;
    }

    void write() throws IOException {
        if (health.isDeleted()) {
            return;
        }
        try {
            writeAll(context.disk());
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            if (!health.isDeleted()) {
                health.fail(e);
                throw e;
            }
        }
    }

    private void writeAll(Disk disk) throws IOException {
        if (failed != null) {
            throw new IOException(failed.getMessage(), failed);
        }
        if (full != null) {
            throw full;
        }
        boolean hasNewSegmentFiles = segments.write(disk);
        if (ids.writeParts(disk, context.asset()) || hasNewSegmentFiles) {
            disk.syncDirectory(context.files().messages());
        }
        for (SideBySide.Work index : indexes) {
            index.run();
        }
        if (noteFile != null) {
            FileFrame.replace(disk, noteFile.path(), noteFile.bytes());
        }
        if (lostFile != null) {
            FileFrame.replace(disk, lostFile.path(), lostFile.bytes());
        }
        segments.writeDeletionsCopy(disk);
        for (NewFile file : streamFiles) {
            FileFrame.replace(disk, file.path(), file.bytes());
        }
        if (checkpointFile != null) {
            FileFrame.replace(disk, checkpointFile.path(), checkpointFile.bytes());
        }
        disk.syncDirectory(context.files().directory());
        // After the stream, so that no consumer is ever ahead of messages that a power loss could undo.
        consumers.write(context);
        cleanUp(disk);
    }

    private void cleanUp(Disk disk) throws IOException {
        for (Path path : obsolete) {
            disk.delete(path);
        }
        consumers.deleteObsolete(disk, context.files());
        segments.rewrite(disk, context.files());
    }
}
