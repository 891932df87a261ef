package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.ids.IdCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentCheckpoint;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One checkpoint of a stream: captured on its lane, written on the sync thread, completed on the lane. It is written in this order:
 *
 * <ol>
 *   <li>sync the segments that were written to;
 *   <li>write index files, message ids, producers and the stream's description as temporary files, sync and rename them, and sync the directories;
 *   <li>do the same with the {@link CheckpointFile}, which commits the new state;
 *   <li>do the same with the consumers;
 *   <li>remove the files that the new state does not reference, overwrite erased messages, and compact segments with many deleted messages
 *       into new files that the next checkpoint will reference.
 * </ol>
 */
final class StoreCheckpoint implements CheckpointWork {
    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final IdleShrinking shrinking;

    private final SegmentCheckpoint segments = new SegmentCheckpoint();
    /** Write the manifests of the indexes on disk. */
    private final List<SideBySide.Work> indexes = new ArrayList<>();

    private final List<Path> obsolete = new ArrayList<>();
    private ConsumerCheckpoint consumers = new ConsumerCheckpoint();
    private IdCheckpoint ids = new IdCheckpoint();
    private List<NewFile> streamFiles = List.of();
    private @Nullable NewFile noteFile;
    private @Nullable NewFile producersFile;
    private @Nullable NewFile lostFile;
    private @Nullable NewFile checkpointFile;
    private @Nullable DiskFullException full;
    private @Nullable StoreFailedException failed;

    StoreCheckpoint(StoreContext context, FileMessages messages, FileMetadata metadata, IdleShrinking shrinking) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
        this.shrinking = shrinking;
    }

    /** Captures what has to be written. If the store has failed, writing it fails, and so does the journal, which must keep the entries. */
    StoreCheckpoint capture(long position) {
        if (!context.health().isDeleted()) {
            try {
                context.health().ensureAlive();
                streamFiles = metadata.description().capture();
                captureParts(position);
                context.progress().markClean();
            } catch (StoreFailedException e) {
                failed = e;
            }
        }
        return this;
    }

    private void captureParts(long position) {
        try {
            messages.capture().begin(segments, position);
        } catch (DiskFullException e) {
            full = e;
            return;
        } catch (IOException e) {
            throw context.health().failWith(e);
        }
        messages.capture().capture(segments);
        consumers = metadata.consumers().capture(position);
        captureIndexes(position);
        noteFile = metadata.extras().captureNote();
        producersFile = metadata.producers().capture(context.progress().checkpointNumber(), obsolete);
        if (context.damage().isDirty()) {
            lostFile = new NewFile(context.files().lost(), context.damage().capture(context.asset()));
        }
        obsolete.addAll(messages.capture().takeObsolete());
        CheckpointFile manifest = new CheckpointFile(
                context.progress().checkpointNumber(),
                position,
                messages.totals().last(),
                messages.totals().lastTime(),
                metadata.consumers().nextId(),
                messages.capture().entries(segments),
                context.missing().encode());
        checkpointFile = new NewFile(
                context.files().checkpoint(),
                manifest.encode(
                        context.asset(), consumers.hasPacks(), messages.links().hasAny()));
    }

    private void captureIndexes(long position) {
        long number = context.progress().checkpointNumber();
        ids = metadata.extras()
                .ids()
                .capture(number, messages.totals().messages(), messages.totals().bytes(), obsolete);
        for (MapSnapshot index : Stream.of(messages.subjects().snapshot(messages.capture()::summaries), ids.index())
                .filter(Objects::nonNull)
                .toList()) {
            indexes.add(() -> index.write(context.asset(), number, position));
        }
        messages.subjects().supersede(number, obsolete);
    }

    @Override
    public void write() throws IOException {
        StoreHealth health = context.health();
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
        if (producersFile != null) {
            FileFrame.replace(disk, producersFile.path(), producersFile.bytes());
            disk.syncDirectory(context.files().directory()); // a checkpoint must never be found without it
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
            if (StreamFiles.segmentName(path) == null) {
                disk.discard(path);
            } else {
                Folders.discardInSteps(disk, path);
            }
        }
        consumers.deleteObsolete(disk, context.files());
        segments.rewrite(disk, context.files());
    }

    @Override
    public void done() {
        if (!context.health().isDeleted()) {
            shrinking.checkpointDone(messages.capture().done(segments));
        }
    }

    /** The checkpoint was not written: the next one has to capture the same changes. */
    @Override
    public void abandoned() {
        messages.capture().abandoned(segments);
        messages.capture().forget(obsolete);
        metadata.extras().ids().giveBack(ids);
        if (noteFile != null) {
            metadata.extras().giveBackNote();
        }
        if (lostFile != null) {
            context.damage().giveBack();
        }
        metadata.description().giveBack(streamFiles);
        metadata.consumers().giveBack(consumers);
        context.progress().markDirty();
    }
}
