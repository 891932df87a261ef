package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates files and directories that only their owner can use, as nats-server does. Without POSIX modes, as on Windows, they inherit the
 * permissions of their directory.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final int OF_OTHERS = 07;

    private PrivateFiles() {}

    /** Opens a file. One that exists keeps its mode. */
    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return FileChannel.open(path, Set.of(options), attributes(path, FILE));
    }

    /** Creates a directory and its parents. Those that exist keep their modes. */
    public static void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory, attributes(directory, DIRECTORY));
    }

    /**
     * Closes a directory, and with it all that it holds, to the users outside its group. Leaves that of another owner as it is, because that
     * owner may need it. Never fails.
     *
     * @return the change, as in "from 0755 to 0750"; null if there was none
     */
    public static @Nullable String restrict(Path directory) {
        try {
            // The whole mode: setting the permissions alone would clear the set-group-ID bit.
            int mode = (int) Files.getAttribute(directory, "unix:mode") & 07777;
            if ((mode & OF_OTHERS) != 0 && Files.getOwner(directory).equals(ownerOfNewFiles(directory))) {
                Files.setAttribute(directory, "unix:mode", mode & ~OF_OTHERS);
                boolean isClosed = ((int) Files.getAttribute(directory, "unix:mode") & OF_OTHERS) == 0;
                return isClosed ? "from %04o to %04o".formatted(mode, mode & ~OF_OTHERS) : null;
            }
        } catch (UnsupportedOperationException | IOException e) {
            // The file system has no modes, takes them from its mount options, or is full. A store works all the same.
        }
        return null;
    }

    /** {@code user.name} does not tell: the user of a container often has no name, and NFS maps users. */
    private static UserPrincipal ownerOfNewFiles(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, ".owner-", null);
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> mode) {
        return hasModes(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(mode)}
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
