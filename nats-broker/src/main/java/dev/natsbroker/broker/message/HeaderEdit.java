package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Copies messages and sets one header: all existing lines with its name are removed, and a new line is appended. Allocates nothing. */
public final class HeaderEdit {
    private static final byte[] VERSION = "NATS/1.0\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LINE_END = {'\r', '\n'};

    private final byte[] name;
    private final byte[] lastLines;

    /**
     * Creates an edit that sets one header.
     *
     * @param name without the colon
     */
    public HeaderEdit(String name, String value) {
        this.name = (name + ':').getBytes(StandardCharsets.UTF_8);
        this.lastLines = (name + ": " + value + "\r\n\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Copies {@code message} into {@code target} with the header set. */
    public Message copy(Message message, OutboundMessage target) {
        return copyBody(message, target.addressedLike(message));
    }

    /** Like {@link #copy}, for a {@code target} whose subjects are already set. */
    public Message copyBody(Message message, OutboundMessage target) {
        int kept = keptLines(message, null);
        int payload = message.bodyLength() - message.headersLength();
        target.openBody((kept == 0 ? VERSION.length : kept) + lastLines.length, payload);
        if (kept == 0) {
            target.put(VERSION);
        } else {
            keptLines(message, target);
        }
        target.put(lastLines)
                .put(message.buffer(), message.bodyOffset() + message.headersLength(), payload)
                .close();
        target.view().origin(message.origin());
        return target.view();
    }

    /** Returns the length of the retained lines, and appends them to {@code target} if there is one. */
    private int keptLines(Message message, @Nullable OutboundMessage target) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int kept = 0;
        int line = message.bodyOffset();
        while (line < end) {
            int length = HeaderLines.lineEnd(bytes, line, end) - line;
            if (length > 0 && !isReplaced(bytes, line, line + length)) {
                kept += length + LINE_END.length;
                if (target != null) {
                    target.put(bytes, line, length).put(LINE_END);
                }
            }
            line += length + LINE_END.length;
        }
        return kept;
    }

    /** Client libraries also accept a bare LF as a line terminator, so the name is matched there too. */
    private boolean isReplaced(byte[] bytes, int line, int end) {
        for (int at = line; at <= end - name.length; at++) {
            if ((at == line || bytes[at - 1] == '\n') && Subjects.equal(name, 0, bytes, at, name.length)) {
                return true;
            }
        }
        return false;
    }
}
