package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.Digits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.unix.IovArray;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A buffer of outbound bytes in native memory, which the socket writes without another copy. Owned by one thread at a time; ownership moves
 * with its contents.
 */
public final class Chunk {
    /** The first chunk of a batch is small, because many receivers receive just one message. */
    static final int SMALL_CAPACITY = 2 << 10;

    static final int MEDIUM_CAPACITY = 16 << 10;
    static final int LARGE_CAPACITY = 64 << 10;

    private final ByteBuf buffer;
    /** A view of the same memory, on which absolute bulk puts are cheaper than on the buffer. */
    private final ByteBuffer view;

    private int length;
    private @Nullable Gaps gaps;

    @Nullable
    Chunk next;

    private Chunk(ByteBuf buffer) {
        this.buffer = buffer;
        this.view = buffer.nioBuffer(0, buffer.capacity());
    }

    /** The capacity for {@code needed} bytes, with headroom unless the chunk is the {@code first} of its batch. */
    static int capacityFor(int needed, boolean first) {
        return !first || needed > MEDIUM_CAPACITY
                ? Math.max(needed, LARGE_CAPACITY)
                : needed <= SMALL_CAPACITY ? SMALL_CAPACITY : MEDIUM_CAPACITY;
    }

    static Chunk allocate(ByteBufAllocator allocator, int capacity) {
        return new Chunk(allocator.directBuffer(capacity, capacity));
    }

    int space() {
        return view.limit() - length;
    }

    int length() {
        return length;
    }

    int capacity() {
        return view.limit();
    }

    /** Appends the bytes of another chunk. */
    void append(Chunk other) {
        view.put(length, other.view, 0, other.length);
        length += other.length;
    }

    /** Appends {@code count} bytes; the capacity must suffice. */
    public void put(byte[] source, int offset, int count) {
        // The narrower type has one implementation, so the compiler inlines the copy whatever its profile says.
        if (view instanceof MappedByteBuffer direct) {
            direct.put(length, source, offset, count);
        } else {
            view.put(length, source, offset, count);
        }
        length += count;
    }

    /** Appends {@code count} bytes of {@code read} without copying them. */
    void leaveGap(ByteBuf read, int start, int count) {
        if (gaps == null) {
            gaps = new Gaps(capacity());
        }
        gaps.add(length, read, start, count);
        length += count;
    }

    boolean hasGaps() {
        return gaps != null && gaps.count() > 0;
    }

    /** Copies the bytes of the gaps into the chunk. */
    void fillGaps() {
        if (gaps != null) {
            gaps.fill(buffer);
        }
    }

    /** Discards the gaps, whose bytes are no longer needed. */
    void forgetGaps() {
        if (gaps != null) {
            gaps.clear();
        }
    }

    /** The maximum number of parts that {@link #gather} adds. */
    int partsMax() {
        return gaps == null ? 1 : 2 * gaps.count() + 1;
    }

    /** Adds the bytes to a gathering write. */
    void gather(IovArray parts) {
        if (gaps == null) {
            parts.add(buffer, 0, length);
        } else {
            gaps.gather(buffer, length, parts);
        }
    }

    /** Removes the first {@code count} bytes. */
    void dropFirst(int count) {
        fillGaps();
        length -= count;
        view.put(0, view, count, length);
    }

    /** Keeps only the first {@code count} bytes, and releases the following chunks. */
    void truncate(int count) {
        length = count;
        release(next);
        next = null;
    }

    byte get(int index) {
        return view.get(index);
    }

    /** Appends one ASCII character. */
    public void put(char c) {
        view.put(length++, (byte) c);
    }

    /** Appends {@code value} (not negative) as digits. */
    public void putNumber(int value) {
        int digits = Digits.count(value);
        int rest = value;
        for (int at = length + digits - 1; at >= length; at--) {
            view.put(at, (byte) ('0' + rest % 10));
            rest /= 10;
        }
        length += digits;
    }

    /** Appends the lowest two bytes of {@code value}, the higher one first. */
    public void putTwo(int value) {
        view.putShort(length, (short) value);
        length += Short.BYTES;
    }

    /** Appends four ASCII characters, the first one in the highest byte. */
    public void putFour(int characters) {
        view.putInt(length, characters);
        length += Integer.BYTES;
    }

    /** Transfers ownership of the bytes; the caller must release them. */
    ByteBuf take() {
        return buffer.writerIndex(length);
    }

    /** Like {@link #take}, but the chunk retains a reference to the memory, and must be reclaimed or released. */
    ByteBuf lend() {
        return take().retain();
    }

    /** Resets a lent chunk, unless its bytes are still referenced. */
    boolean reclaim() {
        if (buffer.refCnt() > 1) {
            return false;
        }
        buffer.clear();
        length = 0;
        return true;
    }

    /** Frees the memory of these chunks. */
    static void release(@Nullable Chunk chunks) {
        for (Chunk chunk = chunks; chunk != null; chunk = chunk.next) {
            chunk.forgetGaps();
            chunk.buffer.release();
        }
    }
}
