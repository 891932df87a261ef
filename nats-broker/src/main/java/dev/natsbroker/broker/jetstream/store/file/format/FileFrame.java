package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.disk.LostWritesException;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The frame of the store's small files, which are replaced as a whole. Little-endian; the frame is the same in every version.
 *
 * <pre>
 *   0       4         6      7   8          16       20       20 + n     24 + n
 *   | magic | version | kind | 0 | asset id | length | body   | crc      |
 *   | u32   | u16     | u8   |   | u64      | u32 n  |        | u32, CRC-32C of everything before
 * </pre>
 *
 * @param kind which file it is, one of the constants
 * @param asset the stream's asset id
 * @param bytes the whole frame
 */
public record FileFrame(byte kind, long asset, byte[] bytes) {
    public static final byte STREAM = 1;
    static final byte CONSUMER = 2;
    static final byte CHECKPOINT = 3;
    public static final byte INDEX = 4;
    public static final byte IDS = 5;
    public static final byte NOTE = 6;
    public static final byte LOST = 7;
    public static final byte DELETIONS = 8;
    public static final byte MANIFEST = 9;
    public static final byte PRODUCERS = 10;
    public static final byte LOST_WITH_SUBJECTS = 11;
    static final byte CONSUMER_PACK = 16;

    /** Where the body starts. */
    public static final int BODY = 20;

    public static final int TRAILER = 4;
    /** The version of all files but those below. */
    static final int VERSION = 1;
    /** The version of a checkpoint beside packs of consumers, so that releases that would overlook them refuse the stream. */
    static final int VERSION_WITH_PACKS = 2;

    /** The same for a checkpoint whose segments refer to blob files: those releases would take the segments for truncated. */
    static final int VERSION_WITH_BLOBS = 3;

    /** The same for a checkpoint that names a {@link CompressedSegment}: those releases would change files before they come to its header. */
    static final int VERSION_WITH_COMPRESSION = 4;

    private static final int MAGIC = 0x5453424E; // "NBST"
    private static final int VERSION_AT = 4;
    private static final int KIND_AT = 6;
    private static final int ASSET_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final String TEMPORARY = ".tmp";

    /** Allocates a frame for a body of {@code bodyLength} bytes, to be filled and then {@linkplain #seal sealed}. */
    public static byte[] allocate(byte kind, long asset, int bodyLength) {
        return allocate(kind, VERSION, asset, bodyLength);
    }

    static byte[] allocate(byte kind, int version, long asset, int bodyLength) {
        byte[] bytes = new byte[BODY + bodyLength + TRAILER];
        Bytes.putInt(bytes, 0, MAGIC);
        Bytes.putShort(bytes, VERSION_AT, version);
        bytes[KIND_AT] = kind;
        Bytes.putLong(bytes, ASSET_AT, asset);
        Bytes.putInt(bytes, LENGTH_AT, bodyLength);
        return bytes;
    }

    /** Adds the checksum. */
    public static byte[] seal(byte[] bytes) {
        Bytes.putInt(bytes, bytes.length - TRAILER, checksum(bytes));
        return bytes;
    }

    public static byte[] of(byte kind, long asset, byte[] body) {
        byte[] bytes = allocate(kind, asset, body.length);
        System.arraycopy(body, 0, bytes, BODY, body.length);
        return seal(bytes);
    }

    /** The end of the body. */
    public int end() {
        return bytes.length - TRAILER;
    }

    /** The body for reading, little-endian. */
    public ByteBuffer body() {
        return ByteBuffer.wrap(bytes, BODY, end() - BODY).slice().order(java.nio.ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Reads a file.
     *
     * @throws DamagedFileException if the content is not what was written
     * @throws UnreadableStoreException if it is intact, but has an unknown version
     */
    public static FileFrame read(Disk disk, Path path, byte kind) throws IOException {
        byte[] bytes = disk.read(path);
        if (bytes.length < BODY + TRAILER || Bytes.getInt(bytes, 0) != MAGIC) {
            throw new DamagedFileException(path + " is not a file of this store, or its header is damaged");
        }
        if (Bytes.getInt(bytes, bytes.length - TRAILER) != checksum(bytes)) {
            throw new DamagedFileException(path + " is damaged: its checksum does not match");
        }
        int version = Bytes.getShort(bytes, VERSION_AT);
        int newest = kind == CHECKPOINT ? VERSION_WITH_COMPRESSION : VERSION;
        if (version < VERSION || version > newest) {
            throw UnreadableStoreException.version(path, "file", version, newest);
        }
        if (bytes[KIND_AT] != kind || Bytes.getInt(bytes, LENGTH_AT) != bytes.length - BODY - TRAILER) {
            throw new DamagedFileException(path + " is another kind of file, or its length does not match its header");
        }
        return new FileFrame(kind, Bytes.getLong(bytes, ASSET_AT), bytes);
    }

    /** Replaces a file atomically; durable once the directory is synced. */
    public static void replace(Disk disk, Path path, byte[] bytes) throws IOException {
        try {
            SmallFiles.replace(disk, path, TEMPORARY, ByteBuffer.wrap(bytes));
        } catch (LostWritesException e) {
            // Only the temporary file is lost, and the next attempt rewrites all of it.
            throw e.isLackOfRoom() ? new DiskFullException("No space to write " + path, e) : e;
        }
    }

    /** Moves an unreadable file aside, so that it is reported once and never deleted or overwritten. */
    public static void putAside(Disk disk, Path path) throws IOException {
        if (disk.exists(path)) {
            disk.move(path, path.resolveSibling(path.getFileName() + ".damaged"));
        }
    }

    /** Writes a backup copy of durable data. Nothing waits for it, and startup does not depend on it. */
    public static void writeCopy(Disk disk, Path path, byte[] bytes) throws IOException {
        disk.delete(path);
        try (DiskFile file = disk.open(path)) {
            file.write(ByteBuffer.wrap(bytes), 0);
        }
    }

    /** Whether it is a temporary file of {@link #replace}, left by a crash. */
    public static boolean isTemporary(Path path) {
        return path.toString().endsWith(TEMPORARY);
    }

    private static int checksum(byte[] bytes) {
        return SmallFiles.checksum(ByteBuffer.wrap(bytes, 0, bytes.length - TRAILER));
    }
}
