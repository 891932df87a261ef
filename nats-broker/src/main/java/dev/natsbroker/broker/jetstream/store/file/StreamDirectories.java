package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The directories of an account's streams. */
public final class StreamDirectories {
    private static final Pattern ASSET_OF_TRASH = Pattern.compile("\\d{1,19}");

    private StreamDirectories() {}

    /**
     * Lists the directories below {@code parent}, to be opened one by one. First removes the remains of deleted streams and of interrupted
     * creations, which hold no data yet.
     *
     * @throws IOException if the disk fails
     */
    public static List<Path> find(Disk disk, Path parent) throws IOException {
        if (disk.isDirectory(parent)) {
            disk.syncDirectory(parent); // a deleted stream must not come back without its files
        }
        List<Path> found = new ArrayList<>();
        for (Path path : list(disk, parent)) {
            // An empty directory may be where a volume is yet to be mounted.
            boolean hasContent = !Folders.isTrash(path) && !disk.list(path).isEmpty();
            if (Folders.isTrash(path) || (hasContent && isHalfMade(disk, path))) {
                Folders.vacate(disk, path);
            } else if (hasContent) {
                found.add(path);
            }
        }
        return found;
    }

    /** The asset ids of the deleted streams that have remains below {@code parent}. */
    public static List<Long> deletedAssets(Disk disk, Path parent) throws IOException {
        return disk.list(parent).stream()
                .filter(Folders::isTrash)
                .map(trash -> ASSET_OF_TRASH.matcher(String.valueOf(trash.getFileName())))
                .filter(Matcher::find)
                .map(asset -> Long.parseUnsignedLong(asset.group()))
                .toList();
    }

    /** The asset id of the stream in a directory. */
    public static long assetOf(Disk disk, Path directory) throws IOException {
        return StreamDescription.read(disk, new StreamFiles(directory)).get().asset();
    }

    /** What is ours below {@code parent}, including remains. */
    public static List<Path> list(Disk disk, Path parent) throws IOException {
        List<Path> all = disk.list(parent);
        return isOfNatsServer(disk, parent)
                ? all.stream()
                        .filter(path -> disk.exists(new StreamFiles(path).meta()))
                        .toList()
                : all;
    }

    /** Whether it is the directory of nats-server's stream "streams" in its account "accounts", which has the path of a parent. */
    public static boolean isOfNatsServer(Disk disk, Path parent) {
        return disk.exists(parent.resolve("meta.inf"));
    }

    /** Whether the directory is left over from an interrupted creation. A directory with any other content is not touched. */
    private static boolean isHalfMade(Disk disk, Path path) throws IOException {
        StreamFiles files = new StreamFiles(path);
        Set<Path> ours = Set.of(files.checkpoint(), files.messages(), files.consumers());
        return disk.isDirectory(path)
                && disk.list(path).stream().allMatch(each -> ours.contains(each) || FileFrame.isTemporary(each))
                && disk.list(files.messages()).isEmpty()
                && disk.list(files.consumers()).isEmpty();
    }

    /**
     * Creates the directory of a new stream that is empty at the journal position of its description; it is durable when this returns.
     *
     * @throws UnreadableStoreException if the directory is not empty
     */
    static void make(FileStoreContext context, Path directory, StreamFile description) throws IOException {
        Disk disk = context.disk();
        if (disk.exists(directory)) {
            if (!isHalfMade(disk, directory)) {
                throw new UnreadableStoreException(
                        directory, "a stream directory already exists", "Move it away. Nothing was changed.");
            }
            Folders.vacate(disk, directory);
        }
        // Built under the name of a deleted stream, so that a partial directory is never visible.
        StreamFiles files = new StreamFiles(new StreamFiles(directory).trash(disk, description.asset()));
        try {
            fill(context, files, description);
            disk.move(files.directory(), directory);
        } catch (IOException e) {
            disk.discard(files.directory());
            throw e;
        }
        disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
    }

    /**
     * Restores the lost description of a replica's directory, or creates an empty directory if it is gone. All other content is kept.
     *
     * @param meta the configuration, as far as it is known from elsewhere
     */
    public static void describe(FileStoreContext context, Path directory, long asset, String name, byte[] meta)
            throws IOException {
        Disk disk = context.disk();
        StreamFile description = new StreamFile(asset, 0, name, meta);
        if (disk.exists(directory) && !isHalfMade(disk, directory)) {
            FileFrame.replace(disk, new StreamFiles(directory).meta(), description.encode());
            disk.syncDirectory(directory);
        } else {
            make(context, directory, description);
        }
    }

    /** Whether a directory has a description of its stream, even one in an unknown version. */
    public static boolean isDescribed(Disk disk, Path directory) throws IOException {
        try {
            StreamDescription.read(disk, new StreamFiles(directory));
            return true;
        } catch (UnreadableStoreException e) {
            return e.isOfAnotherVersion();
        }
    }

    /** Syncs in parallel, so that it waits for the disk once instead of three times. */
    private static void fill(FileStoreContext context, StreamFiles files, StreamFile description) throws IOException {
        Disk disk = context.disk();
        disk.createDirectories(files.messages());
        disk.createDirectories(files.consumers());
        CheckpointFile empty = new CheckpointFile(0, description.position(), 0, 0, 1, List.of(), new byte[0]);
        try (DiskFile checkpoint = disk.open(files.checkpoint());
                DiskFile meta = disk.open(files.meta())) {
            checkpoint.write(ByteBuffer.wrap(empty.encode(description.asset())), 0);
            meta.write(ByteBuffer.wrap(description.encode()), 0);
            SideBySide.run(
                    context.background(),
                    List.of(checkpoint::force, meta::force, () -> disk.syncDirectory(files.directory())));
        }
    }

    /** Marks a stream as deleted, immediately and durably, and removes its files later; see {@link FileStreamStore#delete(Supplier)}. */
    static void trash(StoreContext context, Supplier<CompletionStage<?>> logDeletion) {
        Disk disk = context.disk();
        StreamFiles files = context.files();
        Path trash = files.trash(disk, context.asset());
        try {
            disk.move(files.directory(), trash);
            Path parent = trash.getParent();
            if (parent != null) {
                disk.syncDirectory(parent);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the stream in " + files.directory(), e);
        }
        CompletableFuture.runAsync(() -> orAtNextStart(() -> emptyInSteps(disk, trash)), context.background())
                .runAfterBothAsync(
                        logDeletion.get(), () -> orAtNextStart(() -> disk.discard(trash)), context.background());
    }

    private static void orAtNextStart(SideBySide.Work removal) {
        try {
            removal.run();
        } catch (IOException e) {
            // the next start retries
        }
    }

    private static void emptyInSteps(Disk disk, Path trash) throws IOException {
        try {
            for (Path file : disk.list(new StreamFiles(trash).messages())) {
                disk.deleteInSteps(file);
            }
        } finally {
            disk.discard(disk.list(trash).toArray(Path[]::new));
        }
    }
}
