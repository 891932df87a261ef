package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Pull requests that cross a service import. The importing server always has interest in their new reply subject, so it names the requester's own
 * in {@link SenderHeader}, where the consumer's server finds it: see {@link RequesterInterest}.
 */
public final class ImportedPulls {
    private static final byte[] NEXT = "+NXT".getBytes(StandardCharsets.US_ASCII);

    private ImportedPulls() {}

    /** The reply subject of {@code request} if it is a pull under {@code subject}, its name in the exporting account; otherwise null. */
    static @Nullable String replyOf(Message request, byte[] subject, int length) {
        return isPull(request, subject, 0, length)
                ? new String(request.buffer(), request.replyOffset(), request.replyLength(), StandardCharsets.UTF_8)
                : null;
    }

    /**
     * Removes the requester that a leaf node connection names in a pull. The other side has accounts of its own, and the end of its pull would
     * tell it about the subscriptions of an account here. Clients need no such guard, because they may not use these reply subjects.
     */
    public static Message withoutRequester(Message message) {
        return message.headersLength() > 0
                        && ServerSubjects.isServiceReply(message.buffer(), message.replyOffset(), message.replyLength())
                        && isPull(message, message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                ? SenderHeader.removeFrom(message)
                : message;
    }

    private static boolean isPull(Message request, byte[] subject, int offset, int length) {
        return request.hasReply()
                && (ServerSubjects.isPull(subject, offset, length)
                        || (ServerSubjects.isAck(subject, offset, length) && asksForNext(request)));
    }

    private static boolean asksForNext(Message ack) {
        return ack.bodyLength() - ack.headersLength() >= NEXT.length
                && Subjects.equal(NEXT, 0, ack.buffer(), ack.bodyOffset() + ack.headersLength(), NEXT.length);
    }
}
