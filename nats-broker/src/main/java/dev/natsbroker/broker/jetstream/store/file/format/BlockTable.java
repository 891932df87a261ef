package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.s2.S2Encoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says where the blocks of a {@link CompressedSegment} are. No block can be found without it, so the file has it at both ends. Immutable.
 *
 * <pre>
 *   file    | table | block | block | … | table | length of the table u32 |
 *   table   | {@link SegmentHeader}, version 2 | content length u32 | block size u32 | n × row | crc u32 |
 *   row     | end of the block in the file u32 | start of its first record in its content u32 |
 * </pre>
 */
final class BlockTable {
    /** @param firstRecord where the first record begins in its content; the end of that if none does */
    record Block(byte[] chunk, int firstRecord) {}

    private static final int LENGTH_AT = SegmentHeader.SIZE;
    private static final int BLOCK_BYTES_AT = LENGTH_AT + Integer.BYTES;
    private static final int ROWS_AT = BLOCK_BYTES_AT + Integer.BYTES;
    private static final int ROW_BYTES = 2 * Integer.BYTES;

    private final byte[] bytes;

    private BlockTable(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * @param header begins with a segment header of any version
     * @param length the length of the content, with that header
     * @param blockBytes how much content each block but the last has
     */
    static BlockTable of(byte[] header, int length, int blockBytes, List<Block> blocks) {
        byte[] bytes = new byte[Math.toIntExact(sizeFor(blocks.size()))];
        SegmentHeader.get(header).put(bytes, 0, SegmentHeader.VERSION_COMPRESSED);
        Bytes.putInt(bytes, LENGTH_AT, length);
        Bytes.putInt(bytes, BLOCK_BYTES_AT, blockBytes);
        int end = bytes.length;
        for (int i = 0; i < blocks.size(); i++) {
            end = Math.addExact(end, blocks.get(i).chunk().length);
            Bytes.putInt(bytes, ROWS_AT + i * ROW_BYTES, end);
            Bytes.putInt(
                    bytes,
                    ROWS_AT + i * ROW_BYTES + Integer.BYTES,
                    blocks.get(i).firstRecord());
        }
        Bytes.putInt(bytes, bytes.length - Integer.BYTES, checksum(bytes));
        return new BlockTable(bytes);
    }

    /** The table at an offset of a file; null if there is no intact one. */
    static @Nullable BlockTable read(DiskFile file, long at) throws IOException {
        byte[] fixed = new byte[ROWS_AT];
        if (file.read(ByteBuffer.wrap(fixed), at) < ROWS_AT
                || SegmentHeader.versionOf(fixed) != SegmentHeader.VERSION_COMPRESSED) {
            return null;
        }
        int length = Bytes.getInt(fixed, LENGTH_AT);
        int blockBytes = Bytes.getInt(fixed, BLOCK_BYTES_AT);
        if (length < SegmentHeader.SIZE || blockBytes <= 0 || blockBytes > S2Encoder.INPUT_MAX) {
            return null;
        }
        long size = sizeFor(Math.ceilDiv(length - SegmentHeader.SIZE, blockBytes));
        if (size > file.size() - at) {
            return null;
        }
        byte[] bytes = new byte[Math.toIntExact(size)];
        file.read(ByteBuffer.wrap(bytes), at);
        return Bytes.getInt(bytes, bytes.length - Integer.BYTES) == checksum(bytes) ? new BlockTable(bytes) : null;
    }

    /** The table at the end of a file; null if there is no intact one. */
    static @Nullable BlockTable readCopy(DiskFile file) throws IOException {
        byte[] size = new byte[Integer.BYTES];
        long end = file.size() - size.length;
        if (end < 0 || file.read(ByteBuffer.wrap(size), end) < size.length) {
            return null;
        }
        long at = end - Integer.toUnsignedLong(Bytes.getInt(size, 0));
        BlockTable table = at > 0 ? read(file, at) : null;
        return table != null && table.endOfBlocks() == at ? table : null;
    }

    private static long sizeFor(int blocks) {
        return ROWS_AT + (long) blocks * ROW_BYTES + Integer.BYTES;
    }

    private static int checksum(byte[] bytes) {
        return SmallFiles.checksum(ByteBuffer.wrap(bytes, 0, bytes.length - Integer.BYTES));
    }

    /** The whole file, of the blocks that this table was made for. */
    byte[] fileOf(List<Block> blocks) {
        ByteBuffer file = Bytes.wrap(new byte[Math.addExact(endOfBlocks(), bytes.length + Integer.BYTES)]);
        file.put(bytes);
        blocks.forEach(block -> file.put(block.chunk()));
        return file.put(bytes).putInt(bytes.length).array();
    }

    void writeAtStartOf(DiskFile file) throws IOException {
        file.write(ByteBuffer.wrap(bytes), 0);
    }

    byte[] header() {
        return Arrays.copyOf(bytes, SegmentHeader.SIZE);
    }

    int contentLength() {
        return Bytes.getInt(bytes, LENGTH_AT);
    }

    int blockBytes() {
        return Bytes.getInt(bytes, BLOCK_BYTES_AT);
    }

    int blocks() {
        return (bytes.length - ROWS_AT) / ROW_BYTES;
    }

    /** The block that has an offset of the content after the header. */
    int blockAt(int offset) {
        return (offset - SegmentHeader.SIZE) / blockBytes();
    }

    int contentStart(int block) {
        return SegmentHeader.SIZE + block * blockBytes();
    }

    int contentBytes(int block) {
        return Math.min(blockBytes(), contentLength() - contentStart(block));
    }

    int firstRecord(int block) {
        return Bytes.getInt(bytes, ROWS_AT + block * ROW_BYTES + Integer.BYTES);
    }

    /** Where a block begins in the file, and the one before it ends. */
    int fileStart(int block) {
        return block == 0 ? bytes.length : Bytes.getInt(bytes, ROWS_AT + (block - 1) * ROW_BYTES);
    }

    int endOfBlocks() {
        return fileStart(blocks());
    }
}
