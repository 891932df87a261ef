package dev.natsbroker.broker.message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The header in which servers name the sender of a message. Client libraries differ in how they fold case, trim names and end lines, so every line
 * that contains the name, anywhere and in any case, counts as this header.
 */
public final class SenderHeader {
    public static final String NAME = "Nats-Request-Info";

    private static final byte[] LOWER_CASE = NAME.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LINE_END = {'\r', '\n'};

    private SenderHeader() {}

    /** Returns a copy of {@code message} without the header; the message itself, without allocating, if it has none. */
    public static Message removeFrom(Message message) {
        int payloadOffset = message.bodyOffset() + message.headersLength();
        if (!containsName(message.buffer(), message.bodyOffset(), payloadOffset)) {
            return message;
        }
        byte[] headers = otherLines(message.buffer(), message.bodyOffset(), payloadOffset);
        int payloadLength = message.bodyLength() - message.headersLength();
        Message copy = new OutboundMessage()
                .addressedLike(message)
                .openBody(headers.length, payloadLength)
                .put(headers)
                .put(message.buffer(), payloadOffset, payloadLength)
                .close()
                .view();
        copy.origin(message.origin());
        return copy;
    }

    private static byte[] otherLines(byte[] bytes, int from, int to) {
        ByteArrayOutputStream kept = new ByteArrayOutputStream(to - from);
        int line = from;
        while (line < to) {
            int end = HeaderLines.lineEnd(bytes, line, to);
            if (end > line && !containsName(bytes, line, end)) {
                kept.write(bytes, line, end - line);
                kept.writeBytes(LINE_END);
            } else if (line == from) {
                kept.writeBytes(VERSION);
            }
            line = end + LINE_END.length;
        }
        kept.writeBytes(LINE_END);
        return kept.toByteArray();
    }

    private static boolean containsName(byte[] bytes, int from, int to) {
        for (int at = from; at <= to - LOWER_CASE.length; at++) {
            int matched = 0;
            while (matched < LOWER_CASE.length && (bytes[at + matched] | 0x20) == LOWER_CASE[matched]) {
                matched++;
            }
            if (matched == LOWER_CASE.length) {
                return true;
            }
        }
        return false;
    }
}
