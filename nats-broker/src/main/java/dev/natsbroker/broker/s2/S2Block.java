package dev.natsbroker.broker.s2;

/**
 * Decompresses one S2 or Snappy block: its length as a varint, then literals and copies of earlier output.
 *
 * @see <a href="https://github.com/google/snappy/blob/main/format_description.txt">Snappy format description</a>
 */
public final class S2Block {
    static final int LITERAL = 0;
    static final int COPY_1 = 1;
    static final int COPY_2 = 2;

    /** Up to this length, moving two words is cheaper than moving the exact number of bytes. */
    private static final int SHORT_RUN = 2 * Long.BYTES;

    private static final byte[] NONE = {};

    private final byte[] in;
    private final int end;
    private int at;
    private byte[] out = NONE;
    private int outStart;
    private int outEnd;
    private int outAt;
    private int lastOffset;

    private S2Block(byte[] in, int offset, int end) {
        if (offset < 0 || end > in.length) {
            throw new S2Exception();
        }
        this.in = in;
        this.at = offset;
        this.end = end;
    }

    /** The decompressed bytes; fails if the block is corrupt or too large. */
    public static byte[] unpack(byte[] in, int offset, int end) {
        return unpack(in, offset, end, S2Frame.BLOCK_MAX);
    }

    /** The same for a block outside of a frame, which may have up to {@code sizeMax} bytes. */
    public static byte[] unpack(byte[] in, int offset, int end, int sizeMax) {
        byte[] out = new byte[size(in, offset, end, sizeMax)];
        unpackInto(in, offset, end, out, 0);
        return out;
    }

    /** The decompressed size that the block announces. */
    static int size(byte[] in, int offset, int end, int sizeMax) {
        return new S2Block(in, offset, end).readSize(sizeMax);
    }

    /** Writes exactly {@link #size} bytes. */
    static void unpackInto(byte[] in, int offset, int end, byte[] out, int outOffset) {
        new S2Block(in, offset, end).unpackTags(out, outOffset);
    }

    private int readSize(int sizeMax) {
        long size = 0;
        int shift = 0;
        int b;
        do {
            b = next();
            size |= (long) (b & 0x7f) << shift;
            shift += 7;
        } while (b >= 0x80 && shift < Integer.SIZE);
        if (b >= 0x80 || size > sizeMax) {
            throw new S2Exception();
        }
        return (int) size;
    }

    private void unpackTags(byte[] target, int offset) {
        out = target;
        outStart = offset;
        outAt = offset;
        outEnd = offset + readSize(target.length - offset);
        while (at < end) {
            unpackTag(next());
        }
        if (outAt != outEnd) {
            throw new S2Exception();
        }
    }

    private void unpackTag(int tag) {
        switch (tag & 3) {
            case LITERAL -> literal(tag >>> 2);
            case COPY_1 -> {
                int offset = (tag & 0xe0) << 3 | next();
                int size = tag >>> 2 & 7;
                if (offset == 0) {
                    copy(lastOffset, 4 + repeatedLength(size));
                } else {
                    copy(offset, 4 + size);
                }
            }
            case COPY_2 -> copy(next() | next() << 8, 1 + (tag >>> 2));
            default -> copy(number(4), 1 + (tag >>> 2));
        }
    }

    private void literal(int code) {
        int size = (code < 60 ? code : number(code - 59)) + 1;
        if (size <= 0 || size > end - at || size > outEnd - outAt) {
            throw new S2Exception();
        }
        if (size <= SHORT_RUN && end - at >= SHORT_RUN && outEnd - outAt >= SHORT_RUN) {
            moveShortRun(in, at);
        } else {
            System.arraycopy(in, at, out, outAt, size);
        }
        at += size;
        outAt += size;
    }

    /** S2's extension: a copy with the same offset as the last one, with a length of up to three bytes. */
    private int repeatedLength(int code) {
        return switch (code) {
            case 5 -> number(1) + 4;
            case 6 -> number(2) + (1 << 8);
            case 7 -> number(3) + (1 << 16);
            default -> code;
        };
    }

    private void copy(int offset, int size) {
        if (offset <= 0 || offset > outAt - outStart || size > outEnd - outAt) {
            throw new S2Exception();
        }
        lastOffset = offset;
        int from = outAt - offset;
        if (size <= SHORT_RUN && offset >= Long.BYTES && outEnd - outAt >= SHORT_RUN) {
            moveShortRun(out, from);
            outAt += size;
            return;
        }
        // Overlapping ranges repeat a pattern, which each step doubles.
        int to = outAt + size;
        while (outAt < to) {
            int step = Math.min(outAt - from, to - outAt);
            System.arraycopy(out, from, out, outAt, step);
            outAt += step;
        }
    }

    private void moveShortRun(byte[] source, int from) {
        Unaligned.putLong(out, outAt, Unaligned.getLong(source, from));
        Unaligned.putLong(out, outAt + Long.BYTES, Unaligned.getLong(source, from + Long.BYTES));
    }

    private int number(int bytes) {
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= next() << (8 * i);
        }
        return value;
    }

    private int next() {
        if (at >= end) {
            throw new S2Exception();
        }
        return in[at++] & 0xff;
    }
}
