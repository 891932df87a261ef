package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Works on folders with everything in them. Waits for the device. */
public final class Folders {

    private Folders() {}

    /** Deletes a file, or a folder with all that it holds; fine if there is none. */
    public static void remove(Disk disk, Path path) throws IOException {
        if (disk.isDirectory(path)) {
            for (Path below : disk.list(path)) {
                remove(disk, below);
            }
        }
        disk.delete(path);
    }

    /** Makes a folder and those above it, so that they survive a loss of power. */
    public static void make(Disk disk, Path folder) throws IOException {
        Path parent = Objects.requireNonNull(folder.getParent());
        if (!disk.isDirectory(parent)) {
            make(disk, parent);
        }
        disk.createDirectories(folder);
        disk.syncDirectory(parent);
    }

    /** The files in a folder and below it. */
    public static List<Path> files(Disk disk, Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : disk.list(folder)) {
            files.addAll(disk.isDirectory(path) ? files(disk, path) : List.of(path));
        }
        return files;
    }

    /** Makes the names in a folder and below it survive a loss of power. */
    public static void sync(Disk disk, Path folder) throws IOException {
        for (Path path : disk.list(folder)) {
            if (disk.isDirectory(path)) {
                sync(disk, path);
            }
        }
        disk.syncDirectory(folder);
    }
}
