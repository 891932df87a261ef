package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Folders of a replica that the log names but cannot make again. They wait in a folder of its data until the entry is applied, and again whenever the replica
 * goes back to a checkpoint before that entry. Waits for the device.
 *
 * @param disk the file layer
 * @param data holds the folders that the replica uses
 */
public record ImportedFolders(Disk disk, Path data) {
    /** The file by which such a folder is known. */
    public static final String MARKER = "imported";

    /** Those of the replica in {@code directory}. */
    public static ImportedFolders of(Disk disk, Path directory) {
        return new ImportedFolders(disk, new ReplicaFiles(disk, directory).data());
    }

    /** Where they wait: among the data, so that they go with it to a group that continues this one. */
    public Path waiting() {
        return data.resolve("waiting");
    }

    /** The folders of the data that the replica uses. */
    List<Path> inUse() throws IOException {
        return disk.list(data).stream()
                .filter(path -> disk.isDirectory(path) && !path.equals(waiting()))
                .toList();
    }

    /** Moves a folder among the data, if it waits and there is none of its name. */
    public void take(String name) throws IOException {
        if (disk.exists(waiting().resolve(name)) && !disk.exists(data.resolve(name))) {
            move(waiting().resolve(name), data);
        }
    }

    /** Lets a folder of the data wait again if it was imported, and removes it if not. */
    void putBackOrRemove(Path folder) throws IOException {
        if (disk.exists(folder.resolve(MARKER)) && !disk.exists(waiting().resolve(folder.getFileName()))) {
            Folders.make(disk, waiting());
            move(folder, waiting());
        } else {
            Folders.remove(disk, folder);
        }
    }

    private void move(Path folder, Path into) throws IOException {
        disk.move(folder, into.resolve(folder.getFileName()));
        disk.syncDirectory(into);
        disk.syncDirectory(Objects.requireNonNull(folder.getParent()));
    }
}
