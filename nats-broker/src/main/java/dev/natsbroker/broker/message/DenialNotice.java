package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Tells a consumer that another server has not passed a delivery on, because the permissions of its client deny it, or for its size. Servers that do not know the
 * notice ignore it as a malformed ack.
 *
 * <pre>
 *   subject  &lt;ack subject&gt;.denied
 *   payload  -DENIED &lt;subject to which the delivery was sent; left out for the size&gt;
 * </pre>
 */
public final class DenialNotice {
    /** Lets a consumer without acks subscribe to the notices alone. */
    public static final String SUFFIX = ".denied";

    private static final byte[] SUFFIX_BYTES = SUFFIX.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERB = "-DENIED ".getBytes(StandardCharsets.US_ASCII);

    private DenialNotice() {}

    /** The notice for a delivery. */
    public static Message of(Message delivery, boolean isTooLarge) {
        int inboxLength = isTooLarge ? 0 : delivery.subjectLength();
        ByteBuffer subject = ByteBuffer.allocate(delivery.replyLength() + SUFFIX_BYTES.length)
                .put(delivery.buffer(), delivery.replyOffset(), delivery.replyLength())
                .put(SUFFIX_BYTES);
        ByteBuffer payload = ByteBuffer.allocate(VERB.length + inboxLength)
                .put(VERB)
                .put(delivery.subjectBuffer(), delivery.subjectOffset(), inboxLength);
        return new OutboundMessage()
                .to(subject.array())
                .body(new byte[0], payload.array())
                .view();
    }

    /** Whether a message to an ack subject is a notice. */
    public static boolean isOne(Message message) {
        return message.bodyLength() - message.headersLength() >= VERB.length
                && Subjects.equal(VERB, 0, message.buffer(), payloadOf(message), VERB.length);
    }

    /** The subject to which the delivery was sent; empty if it was too large, which has ended its pull request. */
    public static byte[] inboxOf(Message notice) {
        return Arrays.copyOfRange(
                notice.buffer(), payloadOf(notice) + VERB.length, notice.bodyOffset() + notice.bodyLength());
    }

    private static int payloadOf(Message message) {
        return message.bodyOffset() + message.headersLength();
    }
}
