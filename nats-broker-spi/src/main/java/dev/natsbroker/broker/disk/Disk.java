package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file layer: everything that the broker keeps goes through here, so that a test can put a simulated disk below it that loses
 * what was not synced, tears writes, fills up, flips bits and fails to sync.
 *
 * <p>Thread-safe. What a method has done survives a loss of power only after {@link DiskFile#force} (content) and
 * {@link #syncDirectory} (names).
 *
 * <p>For the sake of Windows, callers close a file before they replace or delete it, or rename a directory above it.
 */
public interface Disk {
    /** {@link #read} leaves out what no array can hold. */
    int READ_BYTES_MAX = Integer.MAX_VALUE - 16;

    /** Opens {@code path} for reading and writing, and makes an empty file if there is none. */
    DiskFile open(Path path) throws IOException;

    /**
     * Opens the existing file {@code path} once more, for writing past the page cache: for what is not read again soon. Positions, lengths
     * and the addresses of buffers must be multiples of {@code pageBytes} then. What is written so is durable after {@link DiskFile#force},
     * like everything else.
     *
     * @return null if the file system does not offer that
     */
    default @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        return null;
    }

    /** Opens {@code path} for reading; fails if there is none. */
    DiskFile openExisting(Path path) throws IOException;

    /** All that a file holds; fails if there is none. */
    default byte[] read(Path path) throws IOException {
        try (DiskFile file = openExisting(path)) {
            byte[] bytes = new byte[Math.toIntExact(Math.min(file.size(), READ_BYTES_MAX))];
            int read = file.read(ByteBuffer.wrap(bytes), 0);
            return read == bytes.length ? bytes : Arrays.copyOf(bytes, read);
        }
    }

    /** Whether there is a file or directory. */
    boolean exists(Path path);

    /** Whether it is a directory. */
    boolean isDirectory(Path path);

    /** The names in {@code directory}, sorted; empty if there is no such directory. */
    List<Path> list(Path directory) throws IOException;

    /** Makes a directory and those above it; fine if it is there. */
    void createDirectories(Path directory) throws IOException;

    /** Renames atomically, replacing a file of the new name. */
    void move(Path from, Path to) throws IOException;

    /**
     * Gives the file {@code existing} the further name {@code path}: a hard link. Both show the same bytes from then on.
     *
     * @return false if the file system does not offer that; nothing has changed then
     */
    default boolean link(Path existing, Path path) throws IOException {
        return false;
    }

    /** Deletes a file or an empty directory; fine if there is none. */
    void delete(Path path) throws IOException;

    /** Makes the names in {@code directory} (made, renamed, deleted files) survive a loss of power. */
    void syncDirectory(Path directory) throws IOException;

    /** Bytes that can still be written where {@code path} lies. */
    long usableBytes(Path path) throws IOException;

    /**
     * Names this run of the operating system: as long as it is the same, what was written outlives the process without a force. Empty if nobody
     * knows.
     */
    default String bootId() {
        return "";
    }

    /** The real disk. */
    static Disk system() {
        return SystemDisk.INSTANCE;
    }
}
