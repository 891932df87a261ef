package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.ConsumerPack;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.StateFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.ids.IdPart;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies a store that no longer changes into a second store, for another log on the same disk. Final segments are hard-linked instead of
 * copied. All positions are 0, so that every entry of the other log is new to the copy. Used once; on the stream's lane, except for
 * {@link #write}.
 */
public final class StoreExport {

    private record SmallFile(Function<StreamFiles, Path> path, IdPart.Source bytes) {}

    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final InventoryCheck inventoryCheck;

    private final List<SegmentEntry> entries = new ArrayList<>();
    private final List<SmallFile> smallFiles = new ArrayList<>();
    private final List<Function<Path, SideBySide.Work>> indexes = new ArrayList<>();

    StoreExport(StoreContext context, FileMessages messages, FileMetadata metadata, InventoryCheck inventoryCheck) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
        this.inventoryCheck = inventoryCheck;
    }

    /** Whether erased messages are still in the files. Only a checkpoint of this store overwrites them. */
    public boolean awaitsErasure(boolean isCheckpointing) {
        return context.progress().awaitsErasure(isCheckpointing);
    }

    /**
     * Captures the content of the new store.
     *
     * @param asset its id, which is higher than that of this store
     * @param meta its configuration
     */
    public Inventory capture(long asset, byte[] meta) throws DiskFullException {
        messages.writer().flush();
        long number = context.progress().checkpointNumber() + 1;
        entries.addAll(messages.segments().exportEntries());
        StreamFile streamFile =
                new StreamFile(asset, 0, metadata.description().get().name(), meta);
        CheckpointFile checkpoint = new CheckpointFile(
                number,
                0,
                messages.totals().last(),
                messages.totals().lastTime(),
                metadata.consumers().nextId(),
                entries,
                new byte[0]);
        List<StateFile> consumerFiles = metadata.consumers().export();
        boolean hasPacks = consumerFiles.stream().anyMatch(ConsumerPack.class::isInstance);
        boolean hasBlobs = messages.links().hasAny();
        smallFiles.add(new SmallFile(StreamFiles::meta, streamFile::encode));
        smallFiles.add(new SmallFile(StreamFiles::metaCopy, streamFile::encode));
        smallFiles.add(new SmallFile(StreamFiles::checkpoint, () -> checkpoint.encode(asset, hasPacks, hasBlobs)));
        captureLost(asset);
        captureIndex(messages.subjects().snapshot(messages.segments()::summaries), asset, number);
        captureIndex(metadata.extras().ids().exportIndex(), asset, number);
        consumerFiles.forEach(file -> captureConsumers(file, asset));
        return new Inventory(
                number,
                metadata.consumers().ids(),
                captureIds(asset, number),
                captureNote(asset),
                captureProducers(asset, number),
                extent());
    }

    private void captureLost(long asset) {
        if (context.damage().sequences().count() > 0) {
            byte[] lost = context.damage().capture(asset);
            context.damage().giveBack();
            smallFiles.add(new SmallFile(StreamFiles::lost, () -> lost));
        }
    }

    private void captureConsumers(StateFile file, long asset) {
        smallFiles.add(new SmallFile(file::path, () -> file.encode(asset)));
        smallFiles.add(new SmallFile(files -> files.consumerCopy(file.path(files)), () -> file.encode(asset)));
    }

    private void captureIndex(@Nullable MapSnapshot index, long asset, long number) {
        if (index != null) {
            indexes.add(directory -> () -> index.export(directory, asset, number));
        }
    }

    private List<String> captureIds(long asset, long number) {
        List<String> names = new ArrayList<>();
        metadata.extras()
                .ids()
                .export(asset, messages.totals().messages(), messages.totals().bytes())
                .forEach((part, content) -> {
                    smallFiles.add(new SmallFile(files -> files.ids(part, number), content));
                    names.add(String.valueOf(context.files().ids(part, number).getFileName()));
                });
        return names;
    }

    private boolean captureNote(long asset) {
        byte[] note = metadata.extras().note();
        if (note.length > 0) {
            smallFiles.add(new SmallFile(StreamFiles::note, () -> FileFrame.of(FileFrame.NOTE, asset, note)));
        }
        return note.length > 0;
    }

    private boolean captureProducers(long asset, long number) {
        byte[] table = metadata.producers().table().snapshot();
        if (table.length > 0) {
            smallFiles.add(new SmallFile(
                    files -> files.producers(number), () -> FileFrame.of(FileFrame.PRODUCERS, asset, table)));
        }
        return table.length > 0;
    }

    private Inventory.Extent extent() {
        Inventory.Extent own = Objects.requireNonNull(inventoryCheck.take().extent());
        return new Inventory.Extent(
                0,
                own.first(),
                own.last(),
                own.lastTime(),
                own.nextConsumer(),
                Math.min(own.erasedAt(), StoreProgress.IN_EARLIER_LOG),
                own.segment(),
                own.generation(),
                own.length(),
                true);
    }

    /** Fills an empty directory, durably. Blocks on disk I/O; fails if a checkpoint of this store has removed a file meanwhile. */
    public void write(Path directory) throws IOException {
        Disk disk = context.disk();
        StreamFiles files = new StreamFiles(directory);
        disk.createDirectories(files.messages());
        disk.createDirectories(files.consumers());
        List<SideBySide.Work> works = new ArrayList<>();
        SegmentLinks links = new SegmentLinks(disk, context.files(), files);
        entries.forEach(segment -> works.add(() -> links.write(segment)));
        smallFiles.forEach(small -> works.add(() -> {
            try (DiskFile file = disk.open(small.path.apply(files))) {
                file.write(ByteBuffer.wrap(small.bytes.bytes()), 0);
                file.force();
            }
        }));
        indexes.forEach(index -> works.add(index.apply(directory)));
        SideBySide.run(context.background(), works);
        files.sync(disk);
    }
}
