package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * The responses to {@code STREAM.MSG.GET}, which hold a stored message in base64 and so may exceed the server's {@code max_payload}. Any
 * publisher can imitate one, so whoever exempts them also bounds them.
 */
public final class EncodedMessages {
    private static final byte[] PREFIX =
            "{\"type\":\"io.nats.jetstream.api.v1.stream_msg_get_response\"".getBytes(StandardCharsets.US_ASCII);

    /** For the subject and the other fields of the response. */
    private static final int RESERVE = 8 << 10;

    private EncodedMessages() {}

    /** Whether a payload begins like such a response. */
    public static boolean isOne(byte[] buffer, int offset, int length) {
        return length >= PREFIX.length && Subjects.equal(PREFIX, 0, buffer, offset, PREFIX.length);
    }

    /** The largest response for a message whose headers and payload have {@code storedBytes}. */
    public static int sizeMax(long storedBytes) {
        return (int) Math.min(Integer.MAX_VALUE, storedBytes * 4 / 3 + RESERVE);
    }
}
