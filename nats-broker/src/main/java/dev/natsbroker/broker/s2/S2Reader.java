package dev.natsbroker.broker.s2;

import java.util.Arrays;

/** Decompresses framed S2 or Snappy incrementally. Not thread-safe. */
public final class S2Reader {
    private byte[] waiting = new byte[0];
    private int start;
    private int end;
    private boolean begun;

    /** Adds more input. */
    public void add(byte[] bytes, int offset, int length) {
        if (waiting.length - end < length) {
            int used = end - start;
            waiting = Arrays.copyOf(Arrays.copyOfRange(waiting, start, end), Math.max(used + length, 2 * used));
            start = 0;
            end = used;
        }
        System.arraycopy(bytes, offset, waiting, end, length);
        end += length;
    }

    /**
     * The next decompressed bytes; none if more input is needed.
     *
     * @throws S2Exception if the input is not S2, or is corrupt
     */
    public byte[] next() {
        while (end - start >= S2Frame.HEADER_LENGTH) {
            int type = waiting[start] & 0xff;
            int length = little(start + 1, 3);
            int body = start + S2Frame.HEADER_LENGTH;
            check(type, length);
            if (end - body < length) {
                break;
            }
            start = body + length;
            if (type == S2Frame.STREAM_ID) {
                begin(body, length);
            } else if (type <= S2Frame.AS_IT_IS) {
                return data(type, body, length);
            }
        }
        return new byte[0];
    }

    /** Whether an incomplete chunk remains. */
    public boolean isTorn() {
        return end > start;
    }

    private void check(int type, int length) {
        boolean isKnown = type <= S2Frame.AS_IT_IS || type >= S2Frame.FIRST_SKIPPABLE;
        boolean isFirst = type == S2Frame.STREAM_ID;
        if (!isKnown || !begun && !isFirst) {
            throw new S2Exception();
        }
        int lengthMax = type <= S2Frame.AS_IT_IS ? 2 * S2Frame.BLOCK_MAX : 1 << 24;
        if (length > lengthMax || isFirst && length != S2Frame.S2_ID.length) {
            throw new S2Exception();
        }
    }

    private void begin(int body, int length) {
        byte[] id = Arrays.copyOfRange(waiting, body, body + length);
        if (!Arrays.equals(id, S2Frame.S2_ID) && !Arrays.equals(id, S2Frame.SNAPPY_ID)) {
            throw new S2Exception();
        }
        begun = true;
    }

    private byte[] data(int type, int body, int length) {
        if (length < S2Frame.CHECKSUM_LENGTH) {
            throw new S2Exception();
        }
        int checksum = little(body, S2Frame.CHECKSUM_LENGTH);
        int from = body + S2Frame.CHECKSUM_LENGTH;
        byte[] unpacked = type == S2Frame.COMPRESSED
                ? S2Block.unpack(waiting, from, body + length)
                : Arrays.copyOfRange(waiting, from, body + length);
        if (unpacked.length > S2Frame.BLOCK_MAX || checksum != S2Frame.checksum(unpacked, 0, unpacked.length)) {
            throw new S2Exception();
        }
        return unpacked;
    }

    private int little(int offset, int bytes) {
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (waiting[offset + i] & 0xff) << (8 * i);
        }
        return value;
    }
}
