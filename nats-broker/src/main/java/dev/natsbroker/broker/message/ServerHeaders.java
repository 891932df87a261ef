package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * The headers that servers add to a message on its way, such as those of a dead letter or a source. A size limit that a publisher has
 * obeyed does not count them later. A client can use their prefix too, so whoever exempts them also bounds them.
 */
public final class ServerHeaders {
    /** The most that they add to a message, in bytes: no stream stores a larger header block. */
    public static final int LENGTH_MAX = 64 << 10;

    private static final byte[] PREFIX = "Nats-".getBytes(StandardCharsets.US_ASCII);
    private static final int LINE_END = 2;

    private ServerHeaders() {}

    /** Their length in a header block, with its first and last line, which the message may not have had. */
    public static int lengthIn(byte[] block, int offset, int length) {
        int end = offset + length;
        int others = 0;
        int line = HeaderLines.lineEnd(block, offset, end) + LINE_END;
        while (line < end - LINE_END) {
            int next = Math.min(end, HeaderLines.lineEnd(block, line, end) + LINE_END);
            if (next - line < PREFIX.length || !Subjects.equal(PREFIX, 0, block, line, PREFIX.length)) {
                others += next - line;
            }
            line = next;
        }
        return length - others;
    }
}
