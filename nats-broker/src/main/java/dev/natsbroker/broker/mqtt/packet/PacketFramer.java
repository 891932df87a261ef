package dev.natsbroker.broker.mqtt.packet;

import java.util.Arrays;

/** Cuts a connection's input into packets. Only an incomplete packet is copied, and it takes memory as its bytes arrive, not as announced. */
public final class PacketFramer {

    private static final byte[] EMPTY = {};
    private static final int LENGTH_BYTES_MAX = 4;

    /** Receives the packets. */
    public interface Handler {

        /** Whether it takes another packet now. */
        boolean isDecoding();

        /** Throws if a packet with this first byte and total size is not acceptable. Called before the rest of it is awaited. */
        void announced(int firstByte, int size);

        /** Handles the packet in {@code bytes[start, end)}, whose fixed header ends at {@code body}. The bytes are valid during the call. */
        void onPacket(byte[] bytes, int start, int body, int end);
    }

    private byte[] partial = EMPTY;
    private int partialLength;
    private int headerLength;

    /**
     * Passes the complete packets to the handler, and returns the number of consumed bytes.
     *
     * @param hasMore whether the caller can pass an incomplete packet again, together with the following bytes
     */
    public int read(byte[] bytes, int from, int to, boolean hasMore, Handler handler) {
        int at = from;
        while (at < to && handler.isDecoding()) {
            int size = partialLength > 0 ? -1 : sizeOf(bytes, at, to, handler);
            if (size >= 0 && size <= to - at) {
                handler.onPacket(bytes, at, at + headerLength, at + size);
                at += size;
            } else if (hasMore && at > from && partialLength == 0) {
                break;
            } else {
                at += collect(bytes, at, to, handler);
            }
        }
        return at - from;
    }

    private int collect(byte[] bytes, int from, int to, Handler handler) {
        int size = sizeOf(partial, 0, partialLength, handler);
        int count = size < 0 ? 1 : Math.min(size - partialLength, to - from);
        if (partial.length < partialLength + count) {
            partial = Arrays.copyOf(
                    partial, size < 0 ? 1 + LENGTH_BYTES_MAX : Math.min(size, 2 * (partialLength + count)));
        }
        System.arraycopy(bytes, from, partial, partialLength, count);
        partialLength += count;
        if (sizeOf(partial, 0, partialLength, handler) == partialLength) {
            byte[] packet = partial;
            int end = partialLength;
            clear();
            handler.onPacket(packet, 0, headerLength, end);
        }
        return count;
    }

    /** The size of the whole packet; -1 while its fixed header is incomplete. */
    private int sizeOf(byte[] bytes, int start, int to, Handler handler) {
        int remaining = 0;
        for (int i = 1; start + i < to; i++) {
            byte digit = bytes[start + i];
            remaining |= (digit & 0x7f) << (7 * (i - 1));
            if (digit >= 0) {
                PacketException.require(
                        digit > 0 || i == 1, ReasonCode.MALFORMED_PACKET, "the remaining length is not minimal");
                headerLength = 1 + i;
                handler.announced(bytes[start] & 0xff, headerLength + remaining);
                return headerLength + remaining;
            }
            PacketException.require(
                    i < LENGTH_BYTES_MAX, ReasonCode.MALFORMED_PACKET, "the remaining length has more than four bytes");
        }
        return -1;
    }

    /** The memory that an incomplete packet takes. */
    public int heldBytes() {
        return partial.length;
    }

    /** Discards an incomplete packet. */
    public void clear() {
        partial = EMPTY;
        partialLength = 0;
    }

    /** The two-byte integer at {@code offset}. */
    public static int twoBytes(byte[] bytes, int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }
}
