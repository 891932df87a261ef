package dev.natsbroker.broker.link;

import io.netty.handler.codec.TooLongFrameException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/** Bytes that were read while decoding was suspended. Each is copied once, however often decoding stops. Owned by the connection's event loop. */
final class HeldInput {
    /** Far above any socket buffer: only the decompression of a read can reach it. */
    private static final int BYTES_MAX = 64 << 20;

    private final Queue<byte[]> pieces = new ArrayDeque<>();
    private int position;
    private int size;

    void add(byte[] bytes, int from, int to) {
        size += to - from;
        if (size > BYTES_MAX) {
            throw new TooLongFrameException("more than " + BYTES_MAX + " bytes of input wait to be decoded");
        }
        pieces.add(Arrays.copyOfRange(bytes, from, to));
    }

    boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** The array with the next bytes, from {@link #position} to its end. */
    byte[] first() {
        return pieces.element();
    }

    int position() {
        return position;
    }

    /** Consumes bytes of the first array; returns whether they were its last. */
    boolean consume(int count) {
        size -= count;
        position += count;
        if (position < first().length) {
            return false;
        }
        pieces.remove();
        position = 0;
        return true;
    }
}
