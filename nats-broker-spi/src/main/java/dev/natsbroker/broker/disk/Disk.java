package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The file system abstraction. All persistent data of the broker goes through it, so that tests can substitute a simulated disk that loses
 * unsynced data, tears writes, fills up, flips bits and fails to sync.
 *
 * <p>Thread-safe. A change survives a power loss only after {@link DiskFile#force} (content) and {@link #syncDirectory} (names).
 *
 * <p>For the sake of Windows, callers close a file before they replace or delete it, or rename a directory above it.
 */
@API(status = API.Status.STABLE)
public interface Disk {
    /** The most that {@link #read} returns: the maximum size of an array. */
    int READ_BYTES_MAX = Integer.MAX_VALUE - 16;

    /** Opens {@code path} for reading and writing, creating an empty file if it does not exist. */
    DiskFile open(Path path) throws IOException;

    /**
     * Opens the existing file {@code path} a second time for direct I/O, which bypasses the page cache: for data that is not read again soon.
     * Positions, lengths and buffer addresses must be multiples of {@code pageBytes}. As always, writes are durable only after
     * {@link DiskFile#force}.
     *
     * @return null if the file system does not support direct I/O
     */
    default @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        return null;
    }

    /**
     * How many bytes of a file each 512-byte sector of the device holds: fewer on a disk that encrypts. A page for {@link #openUncached} is a
     * multiple of eight times as many.
     */
    default int sectorBytes() {
        return 512;
    }

    /** Opens {@code path} for reading; fails if it does not exist. */
    DiskFile openExisting(Path path) throws IOException;

    /** Reads a whole file; fails if it does not exist. */
    default byte[] read(Path path) throws IOException {
        try (DiskFile file = openExisting(path)) {
            byte[] bytes = new byte[Math.toIntExact(Math.min(file.size(), READ_BYTES_MAX))];
            int read = file.read(ByteBuffer.wrap(bytes), 0);
            return read == bytes.length ? bytes : Arrays.copyOf(bytes, read);
        }
    }

    /** Whether a file or directory exists at {@code path}. True if that cannot be told, as in a denied directory: using it then fails. */
    boolean exists(Path path);

    /** Whether it is a directory. */
    boolean isDirectory(Path path);

    /** The names in {@code directory}, sorted; empty if there is no such directory. */
    List<Path> list(Path directory) throws IOException;

    /** Creates a directory and its parents, unless they exist. */
    void createDirectories(Path directory) throws IOException;

    /** Renames atomically, replacing a file of the new name. */
    void move(Path from, Path to) throws IOException;

    /**
     * Creates {@code path} as a hard link to the file {@code existing}.
     *
     * @return false if the file system does not support hard links; nothing has changed then
     */
    default boolean link(Path existing, Path path) throws IOException {
        return false;
    }

    /** Deletes a file or an empty directory, if it exists. */
    void delete(Path path) throws IOException;

    /**
     * Like {@link #delete}, but frees the space of a large file a little at a time, so that other writes need not wait while the device discards all of it.
     * Whoever reads the file or links to it meanwhile must check afterwards that {@code path} still exists. A crash may leave a rest of it, with the
     * suffix {@code .tmp}.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void deleteInSteps(Path path) throws IOException {
        delete(path);
    }

    /**
     * Deletes files or whole directories, in this order, that do no harm if they stay or come back. The disk of a running store does not fail
     * then: it hides what is left, and tries again later.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void discard(Path... paths) throws IOException {
        for (Path path : paths) {
            Folders.remove(this, path);
        }
    }

    /**
     * Whether something at or below {@code path} was {@linkplain #discard discarded}, and is still there.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default boolean hasUndeleted(Path path) {
        return false;
    }

    /** Makes the entries of {@code directory} (created, renamed and deleted files) durable. */
    void syncDirectory(Path directory) throws IOException;

    /** The usable bytes on the file system of {@code path}. */
    long usableBytes(Path path) throws IOException;

    /** Identifies this boot of the operating system: while it is unchanged, written data outlives the process without an fsync. Empty if unknown. */
    default String bootId() {
        return "";
    }

    /**
     * Identifies the attachment of the device that holds {@code path}: detaching it loses what was not synced, without a reboot. Empty if unknown.
     */
    default String attachmentId(Path path) {
        return "";
    }

    /**
     * Locks an existing directory against other servers.
     *
     * @return null if the files of this disk are not those of the file system
     * @throws IOException if another server holds the lock
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable StoreLock lock(Path directory) throws IOException {
        return StoreLock.isInFileSystem(this, directory) ? StoreLock.take(directory) : null;
    }

    /** The real disk. */
    static Disk system() {
        return SystemDisk.INSTANCE;
    }
}
