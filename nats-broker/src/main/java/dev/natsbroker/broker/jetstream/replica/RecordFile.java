package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.peer.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small file that holds one record and is replaced as a whole. Waits for the device.
 *
 * <pre>
 *   | CRC-32C of the rest u32 | version u8 | JSON |
 * </pre>
 *
 * @param disk the file layer
 * @param path the file
 * @param type the record
 */
public record RecordFile<T>(Disk disk, Path path, Class<T> type) {

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 5;

    /**
     * The record, or null if the file is missing or damaged.
     *
     * @throws IOException if the device fails, or a later version has written the file
     */
    public @Nullable T read() throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        try (DiskFile file = disk.openExisting(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            if (bytes.flip().remaining() < HEADER_BYTES || bytes.getInt() != checksum(bytes)) {
                return null;
            }
            byte version = bytes.get();
            if (version != VERSION) {
                throw new IOException(path + " has version " + version + ", this server reads version " + VERSION
                        + ": run the version of the server that wrote it, or a later one");
            }
            return Codec.decode(bytes, type);
        }
    }

    /** Replaces the record durably. */
    public void write(T value) throws IOException {
        byte[] json = Codec.encode(value);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + json.length)
                .putInt(0)
                .put(VERSION)
                .put(json)
                .flip();
        bytes.putInt(0, checksum(bytes));
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        disk.delete(temporary);
        try (DiskFile file = disk.open(temporary)) {
            file.write(bytes, 0);
            file.force();
        }
        disk.move(temporary, path);
        disk.syncDirectory(Objects.requireNonNull(path.getParent()));
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), Integer.BYTES, bytes.limit() - Integer.BYTES);
        return (int) crc.getValue();
    }
}
