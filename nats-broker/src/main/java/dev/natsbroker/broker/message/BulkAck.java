package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/** Recognizes {@code +ACKS}, with which one message acknowledges many. */
public final class BulkAck {
    private static final byte[] VERB = "+ACKS ".getBytes(StandardCharsets.US_ASCII);

    /** Where the ranges of sequences start in the payload. */
    public static final int RANGES_AT = VERB.length;

    private BulkAck() {}

    /** Whether the payload has this verb. The subject is not examined, because imports may still change it. */
    public static boolean isOne(Message message) {
        int headers = message.headersLength();
        return message.bodyLength() - headers >= VERB.length
                && Subjects.equal(VERB, 0, message.buffer(), message.bodyOffset() + headers, VERB.length);
    }
}
