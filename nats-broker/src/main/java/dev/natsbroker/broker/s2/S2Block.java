package dev.natsbroker.broker.s2;

/**
 * Decompresses one S2 or Snappy block: its length as a varint, then literals and copies of earlier output.
 *
 * @see <a href="https://github.com/google/snappy/blob/main/format_description.txt">Snappy format description</a>
 */
public final class S2Block {
    private static final int LITERAL = 0;
    private static final int COPY_1 = 1;
    private static final int COPY_2 = 2;

    private final byte[] in;
    private final int end;
    private int at;
    private byte[] out = new byte[0];
    private int length;
    private int lastOffset;

    private S2Block(byte[] in, int offset, int end) {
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
        S2Block block = new S2Block(in, offset, end);
        try {
            return block.unpack(sizeMax);
        } catch (IndexOutOfBoundsException e) {
            throw new S2Exception();
        }
    }

    private byte[] unpack(int sizeMax) {
        long size = 0;
        int shift = 0;
        int b;
        do {
            b = next();
            size |= (long) (b & 0x7f) << shift;
            shift += 7;
        } while (b >= 0x80 && shift < Integer.SIZE);
        if (size > sizeMax) {
            throw new S2Exception();
        }
        out = new byte[(int) size];
        while (at < end) {
            unpackTag(next());
        }
        if (length != out.length) {
            throw new S2Exception();
        }
        return out;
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
            case COPY_2 -> copy(number(2), 1 + (tag >>> 2));
            default -> copy(number(4), 1 + (tag >>> 2));
        }
    }

    private void literal(int code) {
        int size = (code < 60 ? code : number(code - 59)) + 1;
        if (size <= 0 || size > end - at || size > out.length - length) {
            throw new S2Exception();
        }
        System.arraycopy(in, at, out, length, size);
        at += size;
        length += size;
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
        if (offset <= 0 || offset > length || size > out.length - length) {
            throw new S2Exception();
        }
        lastOffset = offset;
        for (int i = 0; i < size; i++) { // the ranges may overlap, which repeats a pattern
            out[length] = out[length - offset];
            length++;
        }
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
