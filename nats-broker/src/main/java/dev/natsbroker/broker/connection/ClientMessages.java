package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.Chunk;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.Message;
import java.nio.charset.StandardCharsets;

/**
 * Encodes messages for clients:
 *
 * <pre>
 *   MSG  subject sid [reply] size CRLF payload CRLF
 *   HMSG subject sid [reply] headers-size total-size CRLF headers payload CRLF
 * </pre>
 *
 * <p>What follows the sid is the message's tail, which is copied in one piece.
 */
final class ClientMessages {
    private static final int MSG = 'M' << 24 | 'S' << 16 | 'G' << 8 | ' ';
    private static final int MSG_LENGTH = 4;
    private static final byte[] STATUS_HEAD = "NATS/1.0 503\r\nNats-Subject: ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] STATUS_TAIL = "\r\n\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private ClientMessages() {}

    /** Appends {@code message} for the subscription {@code sid}, without its headers if the client does not support them. */
    static void append(Staging target, Message message, byte[] sid, boolean withHeaders) {
        int headersLength = message.headersLength();
        if (headersLength > 0 && !withHeaders) {
            appendWithoutHeaders(target, message, sid);
            return;
        }
        int verbLength = headersLength > 0 ? MSG_LENGTH + 1 : MSG_LENGTH;
        int subjectLength = message.shownLength();
        int tailLength = message.tailLength();
        Chunk chunk =
                target.beginMessage(verbLength + subjectLength + 1 + sid.length + 1 + tailLength, message.bodyLength());
        if (headersLength > 0) {
            chunk.put('H');
        }
        putHead(chunk, message, sid);
        target.putTail(chunk, message);
    }

    private static void putHead(Chunk chunk, Message message, byte[] sid) {
        chunk.putFour(MSG);
        chunk.put(message.shownBuffer(), message.shownOffset(), message.shownLength());
        chunk.put(' ');
        chunk.put(sid, 0, sid.length);
        chunk.put(' ');
    }

    private static void appendWithoutHeaders(Staging target, Message message, byte[] sid) {
        int payloadLength = message.bodyLength() - message.headersLength();
        int replyLength = message.hasReply() ? message.replyLength() + 1 : 0;
        int length = MSG_LENGTH
                + message.shownLength()
                + 1
                + sid.length
                + 1
                + replyLength
                + Digits.count(payloadLength)
                + 2
                + payloadLength
                + 2;
        Chunk chunk = target.beginMessage(length, payloadLength);
        putHead(chunk, message, sid);
        if (message.hasReply()) {
            chunk.put(message.buffer(), message.replyOffset(), message.replyLength());
            chunk.put(' ');
        }
        chunk.putNumber(payloadLength);
        putLineEnd(chunk);
        target.putBody(chunk, message.buffer(), message.bodyOffset() + message.headersLength(), payloadLength);
        putLineEnd(chunk);
    }

    /** Appends the "no responders" status 503 for {@code request}. */
    static void appendNoResponders(Staging target, Message request, byte[] sid) {
        int subjectLength = request.subjectLength();
        int headersLength = STATUS_HEAD.length + subjectLength + 4;
        byte[] sizes = (" " + headersLength + " " + headersLength + "\r\n").getBytes(StandardCharsets.US_ASCII);
        int length = 1 + MSG_LENGTH + request.replyLength() + 1 + sid.length + sizes.length + headersLength + 2;
        Chunk chunk = target.beginMessage(length, headersLength);
        chunk.put('H');
        chunk.putFour(MSG);
        chunk.put(request.buffer(), request.replyOffset(), request.replyLength());
        chunk.put(' ');
        chunk.put(sid, 0, sid.length);
        chunk.put(sizes, 0, sizes.length);
        chunk.put(STATUS_HEAD, 0, STATUS_HEAD.length);
        chunk.put(request.subjectBuffer(), request.subjectOffset(), subjectLength);
        chunk.put(STATUS_TAIL, 0, STATUS_TAIL.length);
    }

    private static void putLineEnd(Chunk chunk) {
        chunk.put('\r');
        chunk.put('\n');
    }
}
