package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The reply subject of a message in a fast batch, which encodes the message's role and ends with {@value #SUFFIX}. */
public final class FastBatchSubject {
    public static final String SUFFIX = ".$FI";

    private static final byte[] BYTES = SUFFIX.getBytes(StandardCharsets.US_ASCII);

    private FastBatchSubject() {}

    /** Whether the subject is a fast batch reply subject. */
    public static boolean isAt(byte[] bytes, int offset, int length) {
        int end = offset + length;
        return length > BYTES.length
                && bytes[end - 1] == 'I'
                && Subjects.equal(BYTES, 0, bytes, end - BYTES.length, BYTES.length);
    }

    /** The fast batch reply subject of {@code message}; null if it is not part of a fast batch. */
    public static @Nullable String of(Message message) {
        return isAt(message.buffer(), message.replyOffset(), message.replyLength())
                ? new String(message.buffer(), message.replyOffset(), message.replyLength(), StandardCharsets.UTF_8)
                : null;
    }
}
