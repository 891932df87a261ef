package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The headers of ADR-51 that name a subject. The first mention in a line counts wherever it stands, because a server on the way may repair a
 * malformed block. Only {@link #copy} allocates.
 */
enum ScheduleHeader {
    /** Where a schedule publishes. */
    TARGET("Nats-Schedule-Target:"),
    /** The subject whose last message a schedule publishes. */
    SOURCE("Nats-Schedule-Source:"),
    /** The schedule that a message cancels. */
    SCHEDULER("Nats-Scheduler:");

    static final int NONE = -1;

    private static final ScheduleHeader[] ALL = values();
    private static final byte[] PURGE = "purge".getBytes(StandardCharsets.US_ASCII);

    private final byte[] label;

    ScheduleHeader(String label) {
        this.label = label.getBytes(StandardCharsets.US_ASCII);
    }

    /** The position of the first mention with a value, or {@link #NONE}. */
    static int first(Message message) {
        return next(message, message.bodyOffset());
    }

    /** Like {@link #first}, after the line of a mention. */
    static int after(Message message, int at) {
        return next(message, end(message, at));
    }

    private static int next(Message message, int from) {
        byte[] bytes = message.buffer();
        int end = headersEnd(message);
        for (int at = from; at < end; at++) {
            ScheduleHeader header = bytes[at] == 'N' ? find(message, at) : null;
            if (header != null && header.start(message, at) < end(message, at)) {
                return at;
            }
        }
        return NONE;
    }

    /** The header of a mention. */
    static ScheduleHeader at(Message message, int at) {
        return Objects.requireNonNull(find(message, at));
    }

    private static @Nullable ScheduleHeader find(Message message, int at) {
        for (ScheduleHeader header : ALL) {
            if (isAt(message, at, header.label)) {
                return header;
            }
        }
        return null;
    }

    /** Whether the message may cancel the schedule that {@link #SCHEDULER} names. Every message that a schedule has published names one. */
    static boolean mayCancel(Message message) {
        for (int at = message.bodyOffset(); at < headersEnd(message); at++) {
            if (isAt(message, at, PURGE)) {
                return true;
            }
        }
        return false;
    }

    /** Where the value of the mention begins. A repair turns a bare CR or LF into a blank. */
    int start(Message message, int at) {
        byte[] bytes = message.buffer();
        int start = at + label.length;
        int end = end(message, at);
        while (start < end && (bytes[start] == ' ' || bytes[start] == '\r' || bytes[start] == '\n')) {
            start++;
        }
        return start;
    }

    /** Where the value of the mention ends. */
    static int end(Message message, int at) {
        return HeaderLines.lineEnd(message.buffer(), at, headersEnd(message));
    }

    /** The value of the mention. */
    byte[] copy(Message message, int at) {
        return Arrays.copyOfRange(message.buffer(), start(message, at), end(message, at));
    }

    private static boolean isAt(Message message, int at, byte[] text) {
        return headersEnd(message) - at >= text.length && Subjects.equal(text, 0, message.buffer(), at, text.length);
    }

    private static int headersEnd(Message message) {
        return message.bodyOffset() + message.headersLength();
    }
}
