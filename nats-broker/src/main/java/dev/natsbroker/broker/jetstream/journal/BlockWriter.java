package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.jetstream.blob.StubWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Buffers entries, frames them as a block ({@link BlockFormat}) and writes it. Allocates nothing per entry or block, except for entries larger
 * than the usual block. Owned by the lane; between {@link #place} and {@link #clear}, by the thread that writes it.
 */
final class BlockWriter {
    /** The most that may be buffered while waiting for disk space: the largest entry, and many small ones. */
    private static final int GATHERED_BYTES_MAX = 2 * BlockFormat.ENTRY_BYTES_MAX;

    private static final ByteBuffer NO_BUFFER = ByteBuffer.allocateDirect(0);

    private final int usualBytes;
    private final int pageBytes;
    private final BlockBuffers buffers;
    private final ByteBuffer zeros;
    private ByteBuffer buffer = NO_BUFFER;
    private int capacity;
    private final CRC32C crc = new CRC32C();
    private int count;
    private int longestEntry;
    private int end = BlockFormat.BLOCK_HEADER_BYTES;

    /** The length of the entries if the buffer has their stub instead; else 0. */
    private int originalBytes;

    private @Nullable JournalFile file;
    private long offset;
    private long position;

    BlockWriter(int blockBytes, BlockBuffers buffers) {
        this.buffers = buffers;
        pageBytes = buffers.pageBytes();
        zeros = buffers.zeros();
        usualBytes = blockBytes;
        capacity = blockBytes;
    }

    /** Has the buffer hold a block of this size. It may fail for lack of memory: nothing has changed then. */
    private void ensureBuffer(int blockBytes) {
        if (!buffers.suffices(buffer, blockBytes)) {
            ByteBuffer larger = buffers.take(blockBytes).put(0, buffer, 0, Math.min(end, buffer.capacity()));
            buffers.giveBack(buffer);
            buffer = larger;
        }
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** The size of the block with its header. */
    int blockBytes() {
        return end;
    }

    /** The size of its entries, wherever they are stored. */
    int entryBytes() {
        return originalBytes > 0 ? originalBytes : end - BlockFormat.BLOCK_HEADER_BYTES;
    }

    int longestEntry() {
        return longestEntry;
    }

    boolean isStub() {
        return originalBytes > 0;
    }

    /** A view of the entries. */
    ByteBuffer entries() {
        return buffer.slice(BlockFormat.BLOCK_HEADER_BYTES, end - BlockFormat.BLOCK_HEADER_BYTES);
    }

    /** Fills an empty block with the stub of another, whose records {@code stubs} has just moved. */
    void putStubOf(BlockWriter original, StubWriter stubs, int length) {
        capacity = Math.max(capacity, end + length);
        ensureBuffer(end + length);
        stubs.write(original.entries(), buffer.slice(end, length));
        end += length;
        count = original.count;
        originalBytes = original.entryBytes();
    }

    /** Whether an entry fits into the remaining capacity. */
    boolean fits(int entryLength) {
        return capacity - end - BlockFormat.ENTRY_HEADER_BYTES >= entryLength;
    }

    /**
     * Grows the buffer to fit an entry: a large one, or one that waits for disk space along with others.
     *
     * @return false if the buffer may not grow that large
     */
    boolean growFor(int entryLength) {
        long needed = (long) end + BlockFormat.ENTRY_HEADER_BYTES + entryLength;
        if (needed > GATHERED_BYTES_MAX) {
            return false;
        }
        int wanted = (int) Math.min(GATHERED_BYTES_MAX, Math.max(needed, capacity * 2L));
        ensureBuffer(wanted);
        capacity = wanted;
        return true;
    }

    /** Makes room for just one more entry, so that the next finds the block full again; false if it has thrice its usual size. */
    boolean extendFor(int entryLength) {
        int needed = end + BlockFormat.ENTRY_HEADER_BYTES + entryLength;
        if (end > 3L * usualBytes || (!buffers.suffices(buffer, needed) && !growFor(entryLength))) {
            return false;
        }
        capacity = needed;
        return true;
    }

    /**
     * Appends the entries of a later block.
     *
     * @return false if they would exceed the size limit
     */
    boolean addAll(BlockWriter later) {
        int bytes = later.end - BlockFormat.BLOCK_HEADER_BYTES;
        if (!fits(bytes) && !growFor(bytes)) {
            return false;
        }
        if (bytes > 0) {
            ensureBuffer(end + bytes);
            buffer.put(end, later.buffer, BlockFormat.BLOCK_HEADER_BYTES, bytes);
        }
        end += bytes;
        count += later.count;
        longestEntry = Math.max(longestEntry, later.longestEntry);
        return true;
    }

    /** Adds an entry, which has to fit. */
    void add(long asset, byte type, byte[] bytes, int from, int length) {
        ensureBuffer(end + BlockFormat.ENTRY_HEADER_BYTES + length);
        buffer.putInt(end, length);
        buffer.put(end + BlockFormat.ENTRY_TYPE, type);
        buffer.putLong(end + BlockFormat.ENTRY_ASSET, asset);
        int at = end + BlockFormat.ENTRY_HEADER_BYTES;
        buffer.put(at, bytes, from, length);
        end = at + length;
        count++;
        longestEntry = Math.max(longestEntry, length);
    }

    /** Assigns the block to the current offset of {@code target}. No more entries can be added until {@link #clear}. */
    void place(JournalFile target, long start, long forced) {
        file = target;
        position = start;
        offset = target.offset();
        buffer.putInt(BlockFormat.BLOCK_LENGTH, end - BlockFormat.BLOCK_HEADER_BYTES);
        buffer.putLong(BlockFormat.BLOCK_GENERATION, target.id().generation());
        buffer.putLong(BlockFormat.BLOCK_SALT, target.id().salt());
        buffer.putLong(BlockFormat.BLOCK_OFFSET, offset);
        buffer.putLong(BlockFormat.BLOCK_POSITION, start);
        buffer.putLong(BlockFormat.BLOCK_FORCED, forced);
        buffer.putInt(BlockFormat.BLOCK_COUNT, count);
        buffer.putInt(BlockFormat.BLOCK_ORIGINAL, originalBytes);
    }

    /** The position of the first entry of a placed block. */
    long position() {
        return position;
    }

    /** The position after its last entry. */
    long endPosition() {
        return position + entryBytes();
    }

    /**
     * Writes the block at its offset, through the page cache. Can be retried if there is no space. If the file is also written with direct
     * I/O, the last page is padded with zeros: otherwise the rest of a partly written page would be read from disk first.
     */
    void write() throws IOException {
        int padding = (int) (Objects.requireNonNull(file).endOfWrite(offset + end) - offset) - end;
        buffer.put(end, zeros, 0, padding);
        write(end + padding, false);
    }

    /** Writes the block in whole pages, with direct I/O if the file supports it. */
    void writeThrough() throws IOException {
        int padding = (int) BlockFormat.pageUp(end, pageBytes) - end;
        buffer.put(end, zeros, 0, padding);
        write(end + padding, true);
    }

    private void write(int bytes, boolean through) throws IOException {
        crc.reset();
        buffer.limit(end).position(BlockFormat.BLOCK_LENGTH);
        crc.update(buffer);
        buffer.putInt(BlockFormat.BLOCK_CRC, (int) crc.getValue());
        buffer.limit(bytes).position(0);
        JournalFile target = Objects.requireNonNull(file);
        try {
            if (through) {
                target.writeThrough(buffer, offset, end);
            } else {
                target.write(buffer, offset);
            }
        } finally {
            buffer.clear();
        }
    }

    /** Discards the entries, and returns the buffer. */
    void clear() {
        buffers.giveBack(buffer);
        buffer = NO_BUFFER;
        count = 0;
        longestEntry = 0;
        originalBytes = 0;
        end = BlockFormat.BLOCK_HEADER_BYTES;
        file = null;
        capacity = usualBytes;
    }
}
