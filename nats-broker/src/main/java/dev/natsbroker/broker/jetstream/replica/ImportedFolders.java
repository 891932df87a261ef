package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Directories of a replica that the log refers to but cannot recreate. They wait in a subdirectory of its data until the entry is applied, and
 * again whenever the replica reverts to a checkpoint before that entry. Blocks on disk I/O.
 *
 * @param disk the file layer
 * @param data holds the directories that the replica uses
 */
public record ImportedFolders(Disk disk, Path data) {
    /** The marker file of an imported directory. */
    public static final String MARKER = "imported";

    /** The imported directories of the replica in {@code directory}. */
    public static ImportedFolders of(Disk disk, Path directory) {
        return new ImportedFolders(disk, new ReplicaFiles(disk, directory).data());
    }

    /** The waiting directory: inside the data directory, so that it moves along to a group that continues this one. */
    public Path waiting() {
        return data.resolve("waiting");
    }

    /** The directories of the data that the replica uses. */
    List<Path> inUse() throws IOException {
        return disk.list(data).stream()
                .filter(path -> disk.isDirectory(path) && !path.equals(waiting()))
                .toList();
    }

    /** Moves a waiting directory into the data directory, unless one of that name exists. */
    public void take(String name) throws IOException {
        if (disk.exists(waiting().resolve(name)) && !disk.exists(data.resolve(name))) {
            move(waiting().resolve(name), data);
        }
    }

    /** Moves a data directory back to the waiting directory if it was imported, and removes it otherwise. */
    void putBackOrRemove(Path folder) throws IOException {
        if (!Folders.isTrash(folder)
                && disk.exists(folder.resolve(MARKER))
                && !disk.exists(waiting().resolve(folder.getFileName()))) {
            Folders.make(disk, waiting());
            move(folder, waiting());
        } else {
            Folders.vacate(disk, folder);
        }
    }

    private void move(Path folder, Path into) throws IOException {
        disk.move(folder, into.resolve(folder.getFileName()));
        disk.syncDirectory(into);
        disk.syncDirectory(Objects.requireNonNull(folder.getParent()));
    }
}
