package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads small files that are replaced as a whole, so that a power loss leaves the old content or the new one. Blocks on disk I/O.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SmallFiles {

    private SmallFiles() {}

    /**
     * Writes and syncs a temporary file, and renames it to {@code path}. The rename is durable when the caller has synced the directory, which
     * it may do once for many files.
     *
     * @param suffix added to the name for the temporary file, which a crash may leave behind
     */
    public static void replace(Disk disk, Path path, String suffix, ByteBuffer content) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + suffix);
        disk.delete(temporary);
        try (DiskFile file = disk.open(temporary)) {
            file.write(content, 0);
            file.force();
        } catch (DiskFullException | LostWritesException e) {
            disk.delete(temporary); // frees the space of a partial write
            throw e;
        }
        disk.move(temporary, path);
    }

    /** Like {@link #replace}, and syncs the directory. */
    public static void replaceDurably(Disk disk, Path path, String suffix, ByteBuffer content) throws IOException {
        replace(disk, path, suffix, content);
        disk.syncDirectory(Objects.requireNonNull(path.getParent()));
    }

    /** The content after its CRC-32C as a big-endian u32. */
    public static ByteBuffer withChecksum(ByteBuffer content) {
        return ByteBuffer.allocate(Integer.BYTES + content.remaining())
                .putInt(checksum(content))
                .put(content)
                .flip();
    }

    /**
     * Reads an existing file in the layout of {@link #withChecksum}.
     *
     * @param bytesMax a longer file is damaged
     * @return the content; null if there is none, or the file is damaged
     */
    public static @Nullable ByteBuffer readVerified(Disk disk, Path path, int bytesMax) throws IOException {
        try (DiskFile file = disk.openExisting(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), bytesMax));
            file.read(bytes, 0);
            return bytes.flip().remaining() > Integer.BYTES && bytes.getInt() == checksum(bytes) ? bytes : null;
        }
    }

    /** The CRC-32C of the remaining bytes; the buffer's position stays. */
    public static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }
}
