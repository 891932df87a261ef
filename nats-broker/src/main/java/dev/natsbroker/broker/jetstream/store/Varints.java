package dev.natsbroker.broker.jetstream.store;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Variable-length integers: 7 bits per byte, low bits first, with the high bit set in all bytes but the last. */
public final class Varints {
    /** The maximum length of a varint in bytes. */
    public static final int LENGTH_MAX = 10;

    private Varints() {}

    /** Writes {@code value}; returns the offset after it. */
    public static int put(long value, byte[] target, int offset) {
        int at = offset;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /** The number at {@code offset} of bytes that are known to be intact. */
    public static long get(byte[] bytes, int offset) {
        long value = 0;
        int at = offset;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[at++];
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** How many bytes {@code value} takes. */
    public static int length(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Reads consecutive numbers, and rejects malformed ones. */
    static final class Reader {
        private final byte[] bytes;
        private final int end;
        private int at;

        Reader(byte[] bytes, int offset, int length) {
            this.bytes = bytes;
            this.at = offset;
            this.end = offset + length;
        }

        boolean hasMore() {
            return at < end;
        }

        int left() {
            return end - at;
        }

        int readByte() {
            if (at >= end) {
                throw new IllegalArgumentException("Ends in the middle of a record");
            }
            return bytes[at++] & 0xFF;
        }

        /** Reads a non-negative varint. */
        long read() {
            long value = 0;
            for (int shift = 0; shift < 64; shift += 7) {
                int next = readByte();
                value |= (long) (next & 0x7F) << shift;
                if (next < 0x80) {
                    if (value < 0) {
                        break;
                    }
                    return value;
                }
            }
            throw new IllegalArgumentException("A number is too large at " + at);
        }

        /** Reads a length and as many bytes of UTF-8. */
        String readText() {
            return new String(readBytes(), StandardCharsets.UTF_8);
        }

        /** Reads a length and as many bytes. */
        byte[] readBytes() {
            long length = read();
            if (length > left()) {
                throw new IllegalArgumentException("Ends in the middle of a text");
            }
            at += (int) length;
            return Arrays.copyOfRange(bytes, at - (int) length, at);
        }

        /** Reads a big-endian long. */
        long readLong() {
            long value = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                value = value << 8 | readByte();
            }
            return value;
        }
    }
}
