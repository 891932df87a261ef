package dev.natsbroker.broker.protocol;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The state of a connection between two reads: the beginning of an incomplete operation. Empty while the client is idle. Owned by the
 * connection's event loop.
 */
public final class DecoderState {
    private static final int FIRST_CAPACITY = 512;
    private static final int GROWTH_MAX = 4 << 20;

    private byte @Nullable [] bytes;
    private int length;
    /** The length of the whole operation once its control line is known, otherwise 0. */
    private int frameLength;

    boolean isEmpty() {
        return bytes == null;
    }

    byte[] bytes() {
        byte[] held = bytes;
        return held == null ? new byte[0] : held;
    }

    /** The heap that it takes. A large array takes whole regions of the garbage collector, and is copied as it grows. */
    public long heapBytes() {
        return bytes == null ? 0 : bytes.length + bytes.length / 2L;
    }

    int length() {
        return length;
    }

    int frameLength() {
        return frameLength;
    }

    void frameLength(int whole) {
        frameLength = whole;
    }

    void append(byte[] source, int from, int count, SpareFrame spare) {
        byte[] target = bytes;
        int needed = length + count;
        if (target == null || needed > target.length) {
            target = largerArray(needed, spare);
        }
        System.arraycopy(source, from, target, length, count);
        bytes = target;
        length = needed;
    }

    private byte[] largerArray(int needed, SpareFrame spare) {
        byte[] held = bytes;
        byte[] lent = spare.take(frameLength, needed);
        if (held == null) {
            return lent == null ? new byte[Math.max(needed, FIRST_CAPACITY)] : lent;
        }
        if (lent == null) {
            return Arrays.copyOf(held, grownCapacity(held.length, needed));
        }
        System.arraycopy(held, 0, lent, 0, length);
        return lent;
    }

    /** Doubles the capacity, but never beyond the operation's length; a client that only announces a size causes no allocation for it. */
    private int grownCapacity(int capacity, int needed) {
        int doubled = capacity + Math.min(Math.max(capacity, needed - capacity), GROWTH_MAX);
        int wanted = Math.max(needed, doubled);
        return frameLength > 0 ? Math.max(needed, Math.min(wanted, frameLength)) : wanted;
    }

    /** Keeps only the first {@code count} bytes. */
    void truncate(int count) {
        length = Math.min(length, count);
    }

    /** Discards the buffered bytes. */
    public void clear() {
        bytes = null;
        length = 0;
        frameLength = 0;
    }
}
