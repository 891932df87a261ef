package dev.natsbroker.broker.jetstream.store.file;

import static dev.natsbroker.broker.disk.Folders.remove;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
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
import java.util.concurrent.Executor;

/** The directories of an account's streams. */
public final class StreamDirectories {
    private StreamDirectories() {}

    /**
     * The directories below {@code parent}, to be opened one by one. What deleted streams have left is removed first, and what is left
     * of streams whose creation was cut short: these hold nothing yet.
     *
     * @throws IOException if the device fails
     */
    public static List<Path> find(Disk disk, Path parent) throws IOException {
        if (disk.isDirectory(parent)) {
            disk.syncDirectory(parent); // a deleted stream must not come back without its files
        }
        List<Path> found = new ArrayList<>();
        for (Path path : disk.list(parent)) {
            if (StreamFiles.isTrash(path) || isHalfMade(disk, path)) {
                remove(disk, path);
            } else if (disk.isDirectory(path)) {
                found.add(path);
            }
        }
        return found;
    }

    /** Whether a creation has not come to its end. A directory with anything else than what that leaves is not touched. */
    private static boolean isHalfMade(Disk disk, Path path) throws IOException {
        StreamFiles files = new StreamFiles(path);
        Set<Path> ours = Set.of(files.checkpoint(), files.messages(), files.consumers());
        return disk.isDirectory(path)
                && disk.list(path).stream().allMatch(each -> ours.contains(each) || FileFrame.isTemporary(each))
                && disk.list(files.messages()).isEmpty()
                && disk.list(files.consumers()).isEmpty();
    }

    /**
     * Makes the directory of a new stream that is empty at the journal position of its description; it is there durably when this returns.
     *
     * @throws UnreadableStoreException if the directory holds something already
     */
    static void make(FileStoreContext context, Path directory, StreamFile description) throws IOException {
        Disk disk = context.disk();
        if (disk.exists(directory)) {
            if (!isHalfMade(disk, directory)) {
                throw new UnreadableStoreException(
                        directory, "there is a stream's directory already", "Move it away. Nothing was changed.");
            }
            remove(disk, directory);
        }
        // Made under the name of one that is deleted, so that nobody ever sees the half of it.
        StreamFiles files = new StreamFiles(new StreamFiles(directory).trash(description.asset()));
        try {
            fill(context, files, description);
            disk.move(files.directory(), directory);
        } catch (IOException e) {
            remove(disk, files.directory());
            throw e;
        }
        disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
    }

    /**
     * Makes the directory of a replica readable whose description is lost, or makes an empty one if it has gone. All else in it stays.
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

    /** Whether a directory says which stream it holds, or says that in a version that this code does not know. */
    public static boolean isDescribed(Disk disk, Path directory) throws IOException {
        try {
            StreamDescription.read(disk, new StreamFiles(directory));
            return true;
        } catch (UnreadableStoreException e) {
            return e.isOfAnotherVersion();
        }
    }

    /** The device is waited for once, not three times. */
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

    /** Takes a stream out of sight at once and durably, and removes its files later. */
    static void trash(StoreContext context, Executor background) {
        Disk disk = context.disk();
        StreamFiles files = context.files();
        Path trash = files.trash(context.asset());
        try {
            disk.move(files.directory(), trash);
            Path parent = trash.getParent();
            if (parent != null) {
                disk.syncDirectory(parent);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot delete the stream in " + files.directory(), e);
        }
        background.execute(() -> {
            try {
                remove(disk, trash);
            } catch (IOException e) {
                // the next start tries again
                return;
            }
        });
    }
}
