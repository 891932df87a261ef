package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.peer.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A small file that holds one record and is replaced as a whole. Blocks on the disk.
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

    /**
     * The record, or null if the file is missing or damaged.
     *
     * @throws IOException if the disk fails, or a later version has written the file
     */
    public @Nullable T read() throws IOException {
        ByteBuffer bytes = disk.exists(path) ? SmallFiles.readVerified(disk, path, Disk.READ_BYTES_MAX) : null;
        if (bytes == null) {
            return null;
        }
        byte version = bytes.get();
        if (version != VERSION) {
            throw new IOException(path + " has version " + version + ", this server reads version " + VERSION
                    + ": run the version of the server that wrote it, or a later one");
        }
        return Codec.decode(bytes, type);
    }

    /** Replaces the record durably. */
    public void write(T value) throws IOException {
        byte[] json = Codec.encode(value);
        ByteBuffer content =
                ByteBuffer.allocate(1 + json.length).put(VERSION).put(json).flip();
        SmallFiles.replaceDurably(disk, path, ".tmp", SmallFiles.withChecksum(content));
    }
}
