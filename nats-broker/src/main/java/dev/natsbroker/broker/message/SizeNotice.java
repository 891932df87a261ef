package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells whoever waits for a message of JetStream that it is too large for a connection between servers. The kind of a message is told from
 * its content, because the server that made it may be several hops away. A reason needs no escaping in a status line or in JSON.
 */
public final class SizeNotice {
    /** How the reply subject of a server's dead letter begins. No client may use the first token, and no import yields the second. */
    public static final String DEAD_LETTER_REPLY = "_R_.dead-letter-";

    private static final String STATUS = "NATS/1.0 413 ";
    private static final String CHUNK_REPLY = "$JS.SNAPSHOT.ACK.";
    private static final Pattern TYPE = Pattern.compile("\\{(\"type\":\"io\\.nats\\.[\\w.]+_response\",)");
    private static final int TYPE_LENGTH_MAX = 128;

    /** With the code of "message size exceeds maximum allowed". */
    private static final String ERROR = "{%s\"error\":{\"code\":400,\"err_code\":10054,\"description\":\"%s\"}}";

    private static final byte[] NOTHING = {};

    private SizeNotice() {}

    /** What the receiver gets in place of a delivery, a snapshot chunk or a response; null for any other message. */
    public static @Nullable Message inPlaceOf(Message message, String reason) {
        OutboundMessage notice =
                new OutboundMessage().to(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        if (message.awaitsAck() || replyBegins(message, CHUNK_REPLY) || isOfDirectGet(message)) {
            return notice.body(bytes(STATUS + reason + "\r\n\r\n"), NOTHING).view();
        }
        int length = Math.min(payloadLength(message), TYPE_LENGTH_MAX);
        Matcher type = TYPE.matcher(new String(message.buffer(), payload(message), length, StandardCharsets.UTF_8));
        return !message.hasReply() && type.lookingAt()
                ? notice.body(NOTHING, bytes(ERROR.formatted(type.group(1), reason)))
                        .view()
                : null;
    }

    /** The rejection of a dead letter, for its consumer; null for any other message, which another receiver may answer. */
    public static @Nullable Message rejectionOf(Message message, String reason) {
        return replyBegins(message, DEAD_LETTER_REPLY)
                ? new OutboundMessage()
                        .to(message.buffer(), message.replyOffset(), message.replyLength())
                        .body(NOTHING, bytes(ERROR.formatted("", reason)))
                        .view()
                : null;
    }

    /** The reason, if {@code message} has come in place of a delivery; otherwise null. */
    public static @Nullable String reasonIn(Message message) {
        int start = message.bodyOffset();
        if (message.hasReply() || !begins(message.buffer(), start, message.headersLength(), STATUS)) {
            return null;
        }
        int from = start + STATUS.length();
        int end = HeaderLines.lineEnd(message.buffer(), from, start + message.headersLength());
        return new String(message.buffer(), from, end - from, StandardCharsets.UTF_8);
    }

    /** A republished message has the same headers, but always a last sequence, and never a number of pending messages. */
    private static boolean isOfDirectGet(Message message) {
        return !message.hasReply()
                && has(message, "Nats-Stream:")
                && has(message, "Nats-Sequence:")
                && (has(message, "Nats-Num-Pending:") || !has(message, "Nats-Last-Sequence:"));
    }

    private static boolean has(Message message, String header) {
        return HeaderLines.value(message, bytes(header)) != null;
    }

    private static boolean replyBegins(Message message, String prefix) {
        return begins(message.buffer(), message.replyOffset(), message.replyLength(), prefix);
    }

    private static boolean begins(byte[] buffer, int offset, int length, String prefix) {
        return length >= prefix.length() && Subjects.equal(bytes(prefix), 0, buffer, offset, prefix.length());
    }

    private static int payload(Message message) {
        return message.bodyOffset() + message.headersLength();
    }

    private static int payloadLength(Message message) {
        return message.bodyLength() - message.headersLength();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
