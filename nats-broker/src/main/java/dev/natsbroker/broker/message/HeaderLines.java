package dev.natsbroker.broker.message;

import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Finds lines of a header block in place. Names are case-sensitive, and the first line with a name wins.
 *
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-4.md">ADR-4</a>
 */
public final class HeaderLines {
    private HeaderLines() {}

    /**
     * The offset of a header's value, after leading blanks; -1 if the header is absent.
     *
     * @param name with the colon
     */
    public static int find(byte[] bytes, int offset, int end, byte[] name) {
        int line = lineEnd(bytes, offset, end) + 2;
        while (line < end) {
            int stop = lineEnd(bytes, line, end);
            if (stop - line >= name.length && Subjects.equal(name, 0, bytes, line, name.length)) {
                int value = line + name.length;
                while (value < stop && bytes[value] == ' ') {
                    value++;
                }
                return value;
            }
            line = stop + 2;
        }
        return -1;
    }

    /** The value of a header of {@code message}, or null. */
    public static @Nullable String value(Message message, byte[] name) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int start = find(bytes, message.bodyOffset(), end, name);
        return start < 0
                ? null
                : new String(bytes, start, lineEnd(bytes, start, end) - start, StandardCharsets.UTF_8).strip();
    }

    /** A line with its CR LF. A value may come from a client, so its line breaks become blanks. */
    public static String line(String name, String value) {
        return name + ": " + value.replace('\r', ' ').replace('\n', ' ') + "\r\n";
    }

    /** The end of the line that contains {@code from}: its CR, or {@code end}. */
    public static int lineEnd(byte[] bytes, int from, int end) {
        for (int i = from; i < end - 1; i++) {
            if (bytes[i] == '\r' && bytes[i + 1] == '\n') {
                return i;
            }
        }
        return end;
    }
}
