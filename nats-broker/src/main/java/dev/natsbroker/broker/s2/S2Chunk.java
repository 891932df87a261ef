package dev.natsbroker.broker.s2;

import java.util.Arrays;

/** Reads one chunk of {@linkplain S2Frame framed} S2 in place. Each method throws {@link S2Exception} for corrupt input. */
public final class S2Chunk {
    /** The length of header and checksum. */
    static final int DATA_OFFSET = S2Frame.HEADER_LENGTH + S2Frame.CHECKSUM_LENGTH;

    /** Snappy's bound for incompressible data. */
    private static final int LENGTH_MAX = S2Frame.BLOCK_MAX + S2Frame.BLOCK_MAX / 6 + 64;

    private S2Chunk() {}

    /**
     * The length of the chunk at {@code at} with its header. Only the header has to be present.
     *
     * @param isFirst whether it begins the stream
     */
    public static int length(byte[] in, int at, boolean isFirst) {
        int type = type(in, at);
        int length = end(in, at) - at;
        boolean isValid = switch (type) {
            case S2Frame.STREAM_ID -> length == S2Frame.HEADER_LENGTH + S2Frame.S2_ID.length;
            case S2Frame.COMPRESSED -> !isFirst && length >= DATA_OFFSET;
            case S2Frame.AS_IT_IS -> !isFirst && length >= DATA_OFFSET && length <= DATA_OFFSET + S2Frame.BLOCK_MAX;
            default -> !isFirst && type >= S2Frame.FIRST_SKIPPABLE;
        };
        require(isValid && length <= LENGTH_MAX);
        return length;
    }

    /** The decompressed size of a chunk that is present in its whole {@link #length}; 0 if it has no data. */
    public static int size(byte[] in, int at) {
        return switch (type(in, at)) {
            case S2Frame.COMPRESSED -> S2Block.size(in, at + DATA_OFFSET, end(in, at), S2Frame.BLOCK_MAX);
            case S2Frame.AS_IT_IS -> end(in, at) - at - DATA_OFFSET;
            default -> 0;
        };
    }

    /** Verifies such a chunk, and writes its {@link #size} bytes. */
    public static void unpack(byte[] in, int at, byte[] out, int outOffset) {
        int type = type(in, at);
        int size = size(in, at);
        switch (type) {
            case S2Frame.COMPRESSED -> S2Block.unpackInto(in, at + DATA_OFFSET, end(in, at), out, outOffset);
            case S2Frame.AS_IT_IS -> System.arraycopy(in, at + DATA_OFFSET, out, outOffset, size);
            case S2Frame.STREAM_ID -> require(hasBody(in, at, S2Frame.S2_ID) || hasBody(in, at, S2Frame.SNAPPY_ID));
            default -> {} // skippable
        }
        if (type <= S2Frame.AS_IT_IS) {
            require(Unaligned.getInt(in, at + S2Frame.HEADER_LENGTH) == S2Frame.checksum(out, outOffset, size));
        }
    }

    private static boolean hasBody(byte[] in, int at, byte[] body) {
        return Arrays.equals(in, at + S2Frame.HEADER_LENGTH, end(in, at), body, 0, body.length);
    }

    private static int type(byte[] in, int at) {
        return in[at] & 0xff;
    }

    private static int end(byte[] in, int at) {
        return at + S2Frame.HEADER_LENGTH + (Unaligned.getInt(in, at) >>> 8);
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new S2Exception();
        }
    }
}
