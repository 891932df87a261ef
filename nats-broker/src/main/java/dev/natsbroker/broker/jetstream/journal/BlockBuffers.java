package dev.natsbroker.broker.jetstream.journal;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The direct memory in which the journals of a store collect their blocks. A block has a buffer only while it has entries, and a large one only if
 * it needs that. So the memory follows what is being written, and not the number of lanes. Thread-safe.
 */
final class BlockBuffers {
    private static final int SMALL_BYTES = 32 << 10;

    /** A larger buffer is not reused. */
    private static final int KEPT_BUFFER_BYTES_MAX = 4 << 20;

    /** How many zeros are written with one call. */
    private static final int ZEROS_BYTES = 256 << 10;

    private final int pageBytes;
    private final int smallBytes;
    private final int largeBytes;
    private final long keptBytesMax;
    private final ByteBuffer zeros;

    /** Not limited: a journal needs at most three at a time. */
    private final Deque<ByteBuffer> small = new ConcurrentLinkedDeque<>();

    private final Deque<ByteBuffer> large = new ConcurrentLinkedDeque<>();
    private final AtomicLong keptBytes = new AtomicLong();

    /** @param keptBytesMax the limit for the large buffers that wait to be reused */
    BlockBuffers(JournalOptions options, int pageBytes, long keptBytesMax) {
        this.pageBytes = pageBytes;
        this.largeBytes = withPadding(options.blockBytes());
        this.smallBytes = Math.min(largeBytes, withPadding(SMALL_BYTES));
        this.keptBytesMax = keptBytesMax;
        this.zeros = BlockFormat.allocatePages(Math.min(options.zeroChunkBytes(), ZEROS_BYTES), pageBytes);
    }

    /** A page more, for the padding of a block that begins within a page. */
    private int withPadding(int bytes) {
        return (int) BlockFormat.pageUp(bytes + pageBytes, pageBytes);
    }

    /** The unit of direct I/O. */
    int pageBytes() {
        return pageBytes;
    }

    /** A view of zeros that nobody may change. */
    ByteBuffer zeros() {
        return zeros.duplicate();
    }

    /** Whether {@code buffer} holds a block of this size with its padding. */
    boolean suffices(ByteBuffer buffer, int blockBytes) {
        return blockBytes + pageBytes <= buffer.capacity();
    }

    /** A buffer for a block of at least this size; it may hold an earlier block. */
    ByteBuffer take(int blockBytes) {
        int needed = withPadding(blockBytes);
        ByteBuffer spare = needed <= smallBytes ? small.poll() : takeLarge();
        return spare != null && spare.capacity() >= needed
                ? spare
                : BlockFormat.allocatePages(
                        needed <= smallBytes ? smallBytes : Math.max(needed, largeBytes), pageBytes);
    }

    private @Nullable ByteBuffer takeLarge() {
        ByteBuffer spare = large.poll();
        if (spare != null) {
            keptBytes.addAndGet(-spare.capacity());
        }
        return spare;
    }

    /** Keeps a buffer for reuse, unless it is too large or enough are kept. */
    void giveBack(ByteBuffer buffer) {
        int bytes = buffer.capacity();
        if (bytes == smallBytes) {
            small.push(buffer);
        } else if (bytes > smallBytes && bytes <= KEPT_BUFFER_BYTES_MAX && keptBytes.get() + bytes <= keptBytesMax) {
            keptBytes.addAndGet(bytes);
            large.push(buffer);
        }
    }
}
