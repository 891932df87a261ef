package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/** Recursive operations on directories. Blocks on disk I/O. */
public final class Folders {

    private static final String TRASH = ".deleted-";
    private static final Pattern OF_FILE_SYSTEM = Pattern.compile(
            "lost\\+found|System Volume Information|\\.(snapshots?|zfs|fseventsd|TemporaryItems|Trash.*|.*-V100)");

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

    /** Frees the name of a directory, even if its content cannot be deleted. The caller syncs its parent, and clears the trash in that at a start. */
    public static void vacate(Disk disk, Path folder) throws IOException {
        if (isTrash(folder)) {
            disk.discard(folder);
            return;
        }
        try {
            remove(disk, folder);
        } catch (IOException e) {
            Path trash = unusedTrash(disk, folder, "rest");
            disk.move(folder, trash);
            disk.discard(trash);
        }
    }

    /** A free name beside {@code folder} that marks a directory as deleted. */
    public static Path unusedTrash(Disk disk, Path folder, String label) {
        Path trash = folder.resolveSibling(TRASH + label);
        for (int i = 2; isListed(disk, trash) || disk.hasUndeleted(trash); i++) {
            trash = folder.resolveSibling(TRASH + label + '-' + i);
        }
        return trash;
    }

    /** In a directory that is denied or failing, every name seems to exist. */
    private static boolean isListed(Disk disk, Path path) {
        try {
            return disk.exists(path)
                    && disk.list(Objects.requireNonNull(path.getParent())).contains(path);
        } catch (IOException e) {
            return false; // the caller meets that error when it uses the name
        }
    }

    /** Whether it has such a name. */
    public static boolean isTrash(Path path) {
        return String.valueOf(path.getFileName()).startsWith(TRASH);
    }

    /**
     * Whether it is a directory that a file system keeps at the top of a volume, which only an administrator may enter.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static boolean isOfFileSystem(Path path) {
        return OF_FILE_SYSTEM.matcher(String.valueOf(path.getFileName())).matches();
    }

    /** {@link Disk#discard} for a file that may be large, see {@link Disk#deleteInSteps}. */
    public static void discardInSteps(Disk disk, Path file) throws IOException {
        try {
            disk.deleteInSteps(file);
        } catch (IOException e) {
            disk.discard(file, file.resolveSibling(file.getFileName() + ".tmp"));
        }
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
