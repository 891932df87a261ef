package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Recursive operations on directories. Blocks on disk I/O. */
public final class Folders {

    private Folders() {}

    /** Deletes a file, or a directory with all its content, if it exists. */
    public static void remove(Disk disk, Path path) throws IOException {
        if (disk.isDirectory(path)) {
            for (Path below : disk.list(path)) {
                remove(disk, below);
            }
        }
        disk.delete(path);
    }

    /** Durably creates a directory and its parents. */
    public static void make(Disk disk, Path folder) throws IOException {
        Path parent = Objects.requireNonNull(folder.getParent());
        if (!disk.isDirectory(parent)) {
            make(disk, parent);
        }
        disk.createDirectories(folder);
        disk.syncDirectory(parent);
    }

    /** Lists the files in a directory, recursively. */
    public static List<Path> files(Disk disk, Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : disk.list(folder)) {
            files.addAll(disk.isDirectory(path) ? files(disk, path) : List.of(path));
        }
        return files;
    }

    /** Syncs a directory and its subdirectories. */
    public static void sync(Disk disk, Path folder) throws IOException {
        for (Path path : disk.list(folder)) {
            if (disk.isDirectory(path)) {
                sync(disk, path);
            }
        }
        disk.syncDirectory(folder);
    }
}
