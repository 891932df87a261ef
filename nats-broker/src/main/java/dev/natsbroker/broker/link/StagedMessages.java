package dev.natsbroker.broker.link;

import org.jspecify.annotations.Nullable;

/** Walks over the {@code MSG} and {@code HMSG} operations in staged chunks, none of which spans two chunks. Owned by the thread that fills them. */
final class StagedMessages {
    private static final int LINE_END = 2;

    private @Nullable Chunk chunk;
    private long chunkStart;
    private int offset;
    private int bodyLength;

    /** Begins after so many bytes of the {@code chunks}. */
    StagedMessages(@Nullable Chunk chunks, long position) {
        chunk = chunks;
        while (chunk != null && position - chunkStart > chunk.length()) {
            chunkStart += chunk.length();
            chunk = chunk.next;
        }
        offset = (int) (position - chunkStart);
    }

    long position() {
        return chunkStart + offset;
    }

    /** Passes one message; returns false at the end. */
    boolean next() {
        while (chunk != null && offset == chunk.length()) {
            chunkStart += offset;
            offset = 0;
            chunk = chunk.next;
        }
        if (chunk == null) {
            return false;
        }
        boolean isInNumber = false;
        for (byte each = chunk.get(offset++); each != '\n'; each = chunk.get(offset++)) {
            boolean isDigit = each >= '0' && each <= '9';
            if (isDigit) { // the last number of the line is the size
                bodyLength = (isInNumber ? 10 * bodyLength : 0) + each - '0';
            }
            isInNumber = isDigit;
        }
        offset += bodyLength + LINE_END;
        return true;
    }

    /** The bytes of headers and payload of the message that was passed last. */
    int bodyLength() {
        return bodyLength;
    }

    /** Releases all that follows the position, and returns the last chunk. */
    @Nullable
    Chunk truncate() {
        if (chunk != null) {
            chunk.truncate(offset);
        }
        return chunk;
    }
}
