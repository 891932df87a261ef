package dev.natsbroker.broker.s2;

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
            byte[] target = used + length <= waiting.length ? waiting : new byte[2 * used + length];
            System.arraycopy(waiting, start, target, 0, used);
            waiting = target;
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
            int length = S2Chunk.length(waiting, start, !begun);
            if (end - start < length) {
                break;
            }
            int chunk = start;
            start += length;
            byte[] data = new byte[S2Chunk.size(waiting, chunk)];
            S2Chunk.unpack(waiting, chunk, data, 0);
            begun = true;
            if (data.length > 0) {
                return data;
            }
        }
        return new byte[0];
    }

    /** Whether an incomplete chunk remains. */
    public boolean isTorn() {
        return end > start;
    }
}
