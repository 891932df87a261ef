package dev.natsbroker.broker.jetstream.store.file.format;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.s2.S2Chunk;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the content of a sealed segment whose file has it in compressed blocks; {@link BlockTable} shows the layout. A damaged or missing block
 * reads as zeros, so that the checksums confine the loss to its records. Used by one thread.
 */
public final class CompressedSegment {
    private static final int NONE = -1;

    private final DiskFile file;
    private final BlockTable table;
    private final RecordDeltas deltas = new RecordDeltas();
    private boolean isReadFromCopy;

    /** The block that was read last: a reader takes it in many small parts. */
    private byte[] content = {};

    private int loaded = NONE;

    private CompressedSegment(DiskFile file, BlockTable table, boolean isReadFromCopy) {
        this.file = file;
        this.table = table;
        this.isReadFromCopy = isReadFromCopy;
    }

    /** Null if the file is not compressed. If both tables are damaged, the content ends after the header. */
    static @Nullable CompressedSegment in(DiskFile file) throws IOException {
        byte[] header = new byte[SegmentHeader.SIZE];
        file.read(ByteBuffer.wrap(header), 0);
        int version = SegmentHeader.versionOf(header);
        if (version != SegmentHeader.VERSION_COMPRESSED && version != SegmentHeader.NO_VERSION) {
            return null;
        }
        BlockTable first = BlockTable.read(file, 0);
        BlockTable table = first != null ? first : BlockTable.readCopy(file);
        if (table != null) {
            return new CompressedSegment(file, table, first == null);
        }
        return version == SegmentHeader.NO_VERSION
                ? null
                : new CompressedSegment(file, BlockTable.of(header, header.length, 1, List.of()), false);
    }

    BlockTable table() {
        return table;
    }

    /** The length of the content; if the file is truncated, up to the end of its last whole block. */
    int size() throws IOException {
        long fileBytes = file.size();
        int whole = table.blocks();
        while (whole > 0 && table.fileStart(whole) > fileBytes) {
            whole--;
        }
        return whole == table.blocks() ? table.contentLength() : table.contentStart(whole);
    }

    /** Where the file has the block with this offset of the content. */
    int fileOffsetOf(int offset) {
        return offset < SegmentHeader.SIZE || offset >= table.contentLength()
                ? 0
                : table.fileStart(table.blockAt(offset));
    }

    /** Writes the first table again if it is damaged, before its copy is too; returns whether it was. */
    public boolean mendTable() throws IOException {
        if (!isReadFromCopy) {
            return false;
        }
        table.writeAtStartOf(file);
        file.force();
        isReadFromCopy = false;
        return true;
    }

    /** Like {@link DiskFile#read}. */
    int read(ByteBuffer target, long position) throws IOException {
        int start = (int) Math.min(position, table.contentLength());
        int end = start + Math.min(target.remaining(), table.contentLength() - start);
        int at = start;
        if (at < SegmentHeader.SIZE) {
            at = Math.min(end, SegmentHeader.SIZE);
            target.put(table.header(), start, at - start);
        }
        while (at < end) {
            int block = table.blockAt(at);
            int from = at - table.contentStart(block);
            int bytes = Math.min(end - at, table.contentBytes(block) - from);
            target.put(load(block), from, bytes);
            at += bytes;
        }
        return end - start;
    }

    private byte[] load(int block) throws IOException {
        if (block != loaded) {
            loaded = NONE;
            if (content.length < table.contentBytes(block)) {
                content = new byte[table.contentBytes(block)];
            }
            unpack(block, content);
            loaded = block;
        }
        return content;
    }

    /** Fills {@code target} with the content of a block; with zeros if that is damaged, for which it returns false. */
    boolean unpack(int block, byte[] target) throws IOException {
        byte[] chunk = stored(block);
        try {
            if (chunk.length >= S2Frame.HEADER_LENGTH
                    && S2Chunk.length(chunk, 0, false) == chunk.length
                    && S2Chunk.size(chunk, 0) == table.contentBytes(block)) {
                S2Chunk.unpack(chunk, 0, target, 0);
                deltas.undo(target, table.firstRecord(block), table.contentBytes(block));
                return true;
            }
        } catch (S2Exception e) {
            // reported for the records that it has held
        }
        Arrays.fill(target, (byte) 0);
        return false;
    }

    /** A block as it is in the file, with zeros for what the file lacks. */
    byte[] stored(int block) throws IOException {
        int start = table.fileStart(block);
        byte[] chunk = new byte[table.fileStart(block + 1) - start];
        file.read(ByteBuffer.wrap(chunk), start);
        return chunk;
    }
}
