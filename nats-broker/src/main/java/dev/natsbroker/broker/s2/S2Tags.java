package dev.natsbroker.broker.s2;

/** Writes the literals and copies of one {@link S2Block} of at most 64 KiB. Reusable; not thread-safe. */
final class S2Tags {
    private static final int LITERAL_IN_TAG_MAX = 60;
    private static final int COPY_1_OFFSET_MAX = 2047;
    private static final int COPY_1_LENGTH_MAX = 11;
    private static final int COPY_2_LENGTH_MAX = 64;

    private final byte[] out;
    private int at;
    private int lastOffset;

    S2Tags(byte[] out) {
        this.out = out;
    }

    /** Begins a block of {@code size} plain bytes at {@code position}. */
    void begin(int position, int size) {
        at = position;
        lastOffset = 0;
        int rest = size;
        for (; rest >= 0x80; rest >>>= 7) {
            put(rest | 0x80);
        }
        put(rest);
    }

    int end() {
        return at;
    }

    void literal(byte[] in, int from, int length) {
        if (length == 0) {
            return;
        }
        if (length <= LITERAL_IN_TAG_MAX) {
            put((length - 1) << 2 | S2Block.LITERAL);
        } else {
            put((LITERAL_IN_TAG_MAX + 1) << 2 | S2Block.LITERAL);
            putShort(length - 1);
        }
        System.arraycopy(in, from, out, at, length);
        at += length;
    }

    /** A copy of at least four bytes. */
    void copy(int offset, int length) {
        if (offset == lastOffset) {
            repeat(length);
        } else if (length > COPY_2_LENGTH_MAX) {
            copy(offset, COPY_1_LENGTH_MAX);
            repeat(length - COPY_1_LENGTH_MAX);
        } else if (length <= COPY_1_LENGTH_MAX && offset <= COPY_1_OFFSET_MAX) {
            put((offset >>> 8) << 5 | (length - 4) << 2 | S2Block.COPY_1);
            put(offset);
        } else {
            put((length - 1) << 2 | S2Block.COPY_2);
            putShort(offset);
        }
        lastOffset = offset;
    }

    /** A copy with the offset 0, which stands for the last one. The codes 5 and 6 announce one and two bytes of length. */
    private void repeat(int length) {
        if (length <= 8) {
            putShort((length - 4) << 2 | S2Block.COPY_1);
        } else if (length < 260) {
            putShort(5 << 2 | S2Block.COPY_1);
            put(length - 8);
        } else {
            putShort(6 << 2 | S2Block.COPY_1);
            putShort(length - 260);
        }
    }

    private void putShort(int value) {
        put(value);
        put(value >>> 8);
    }

    private void put(int value) {
        out[at++] = (byte) value;
    }
}
