package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment file.
 *
 * <pre>
 *   0       4         6   8          16               24                 28  32                     40    44
 *   | magic | version | 0 | asset id | first sequence | generation u32   | 0 | compacted at (u64)   | crc |
 * </pre>
 *
 * @param asset the stream's asset id
 * @param first the first sequence that its records may have
 * @param generation how many times it was rewritten
 * @param compactedAt the number of the checkpoint whose deleted messages were compacted away, 0 if never rewritten
 */
public record SegmentHeader(long asset, long first, int generation, long compactedAt) {
    public static final int SIZE = 44;
    static final int VERSION = 1;

    /** The version of a {@link CompressedSegment}. */
    static final int VERSION_COMPRESSED = 2;

    static final int NO_VERSION = -1;

    /** The maximum number of sequences that a segment covers: its index has an entry for each. */
    public static final int SPAN_MAX = 1 << 20;

    private static final int MAGIC = 0x4753424E; // "NBSG"
    private static final int CRC_AT = 40;

    public void put(byte[] target, int at) {
        put(target, at, VERSION);
    }

    void put(byte[] target, int at, int version) {
        Arrays.fill(target, at, at + SIZE, (byte) 0);
        Bytes.putInt(target, at, MAGIC);
        Bytes.putShort(target, at + 4, version);
        Bytes.putLong(target, at + 8, asset);
        Bytes.putLong(target, at + 16, first);
        Bytes.putInt(target, at + 24, generation);
        Bytes.putLong(target, at + 32, compactedAt);
        Bytes.putInt(target, at + CRC_AT, checksum(target, at));
    }

    /**
     * Reads the header of a file; null if it is damaged.
     *
     * @throws UnreadableStoreException if it is intact, but has an unknown version
     */
    public static @Nullable SegmentHeader read(DiskFile file, Path path) throws IOException {
        byte[] bytes = new byte[SIZE];
        int read = file.read(ByteBuffer.wrap(bytes), 0);
        if (!isHeader(bytes, read)) {
            return null;
        }
        if (version(bytes) != VERSION && version(bytes) != VERSION_COMPRESSED) {
            throw UnreadableStoreException.version(path, "segment", version(bytes), VERSION_COMPRESSED);
        }
        return get(bytes);
    }

    /** Whether the header was never written, because the power failed first. */
    public static boolean isBlank(DiskFile file) throws IOException {
        byte[] bytes = new byte[SIZE];
        file.read(ByteBuffer.wrap(bytes), 0);
        return Arrays.equals(bytes, new byte[SIZE]);
    }

    /** Whether the bytes are an intact segment header of any version. */
    private static boolean isHeader(byte[] bytes, int length) {
        return length >= SIZE && Bytes.getInt(bytes, 0) == MAGIC && Bytes.getInt(bytes, CRC_AT) == checksum(bytes, 0);
    }

    /** The version of the header with which the bytes begin; {@link #NO_VERSION} if it is damaged. */
    static int versionOf(byte[] bytes) {
        return isHeader(bytes, bytes.length) ? version(bytes) : NO_VERSION;
    }

    private static int version(byte[] bytes) {
        return Bytes.getShort(bytes, 4);
    }

    static SegmentHeader get(byte[] bytes) {
        return new SegmentHeader(
                Bytes.getLong(bytes, 8), Bytes.getLong(bytes, 16), Bytes.getInt(bytes, 24), Bytes.getLong(bytes, 32));
    }

    private static int checksum(byte[] bytes, int at) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, at, CRC_AT);
        return (int) crc.getValue();
    }
}
