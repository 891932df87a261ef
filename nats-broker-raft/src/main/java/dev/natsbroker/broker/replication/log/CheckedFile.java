package dev.natsbroker.broker.replication.log;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** A small file whose content follows its checksum. */
final class CheckedFile {
    private static final int BYTES_MAX = 1 << 20;

    private CheckedFile() {}

    static void write(DiskFile file, ByteBuffer content) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + content.remaining());
        file.write(bytes.putInt(checksum(content)).put(content).flip(), 0);
    }

    /** Durably; a loss of power leaves the old content or the new one. */
    static void replace(Disk disk, Path path, ByteBuffer content) throws IOException {
        Path next = path.resolveSibling(path.getFileName() + ".new");
        try (DiskFile file = disk.open(next)) {
            file.truncate(0);
            write(file, content);
            file.force();
        }
        disk.move(next, path);
        disk.syncDirectory(requireNonNull(path.getParent()));
    }

    static ByteBuffer read(Disk disk, Path path) throws IOException {
        if (!disk.exists(path)) {
            throw new DamagedLogException(path + " is missing");
        }
        try (DiskFile file = disk.openExisting(path)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
            file.read(bytes, 0);
            if (bytes.flip().remaining() <= Integer.BYTES || bytes.getInt() != checksum(bytes)) {
                throw new DamagedLogException(path + " has a wrong checksum");
            }
            return bytes;
        }
    }

    private static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }
}
