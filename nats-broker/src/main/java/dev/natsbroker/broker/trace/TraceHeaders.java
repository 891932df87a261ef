package dev.natsbroker.broker.trace;

import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.HeaderGuard;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The headers that request a trace. Every message with headers is searched for them, so that is done in place. */
public final class TraceHeaders {
    /** Names the subject for the reports. */
    public static final String DESTINATION = "Nats-Trace-Dest";

    /** Identifies the path by which a message reached a server. */
    public static final String HOP = "Nats-Trace-Hop";

    /** Would have the report published in another account. It is never obeyed. */
    public static final String ORIGIN_ACCOUNT = "Nats-Trace-Origin-Account";

    static final String ONLY = "Nats-Trace-Only";

    /** Far below the control line length that would close a connection between servers. */
    private static final int DESTINATION_MAX = 1024;

    private static final String NOWHERE = "trace disabled";

    /** Disables further tracing of a message on all servers. */
    public static final HeaderEdit DISABLE = HeaderEdit.setting(DESTINATION, NOWHERE);

    /** Removes the request for a trace, for a message that must not grow. */
    public static final HeaderEdit REMOVE = HeaderEdit.removing(HeaderGuard.of(DESTINATION, HOP));

    private static final byte[] NOWHERE_BYTES = ascii(NOWHERE);
    private static final byte[] DESTINATION_START = ascii("\r\n" + DESTINATION + ':');
    private static final byte[] STEPS = stepsOf(DESTINATION_START);
    private static final byte[] PARENT = ascii("traceparent:");
    private static final int LOWER_CASE = 0x20;

    private TraceHeaders() {}

    /**
     * Whether {@code message} requests a trace.
     *
     * @param followsParents whether its account traces messages that are sampled according to W3C Trace Context
     */
    public static boolean askForTrace(Message message, boolean followsParents) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int start = destinationStart(message);
        if (start < 0) {
            return followsParents && hasSampledParent(bytes, message.bodyOffset(), end);
        }
        return !Arrays.equals(bytes, start, valueEnd(bytes, start, end), NOWHERE_BYTES, 0, NOWHERE_BYTES.length);
    }

    /** The subject that {@code message} names for its reports, or null. */
    public static byte @Nullable [] destination(Message message) {
        int start = destinationStart(message);
        int end = message.bodyOffset() + message.headersLength();
        return start < 0 ? null : Arrays.copyOfRange(message.buffer(), start, valueEnd(message.buffer(), start, end));
    }

    /** Whether reports can be published to {@code destination}. It comes from a header, so no decoder has validated it. */
    public static boolean isUsable(byte[] destination) {
        for (byte character : destination) {
            if (character >= 0 && character <= ' ') {
                return false;
            }
        }
        return destination.length <= DESTINATION_MAX && Subjects.isValidPublish(destination, 0, destination.length);
    }

    /** {@code Nats-Trace-Only} has no effect without a destination, and must not take effect when a server adds one. */
    public static Message delivering(Message message) {
        return HeaderLines.value(message, ascii(ONLY + ':')) == null
                ? message
                : HeaderEdit.setting(ONLY, "false").copy(message, new OutboundMessage());
    }

    /** The offset of the value, -1 if there is none. Uses Horspool's algorithm, which skips most bytes. */
    private static int destinationStart(Message message) {
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int length = DESTINATION_START.length;
        for (int last = message.bodyOffset() + length - 1; last < end; last += STEPS[bytes[last] & 0xff]) {
            if (bytes[last] == ':' && Subjects.equal(DESTINATION_START, 0, bytes, last - length + 1, length)) {
                int start = last + 1;
                while (start < end && isBlank(bytes[start])) {
                    start++;
                }
                if (valueEnd(bytes, start, end) > start) {
                    return start;
                }
            }
        }
        return -1;
    }

    private static byte[] stepsOf(byte[] pattern) {
        byte[] steps = new byte[256];
        Arrays.fill(steps, (byte) pattern.length);
        for (int i = 0; i < pattern.length - 1; i++) {
            steps[pattern[i]] = (byte) (pattern.length - 1 - i);
        }
        return steps;
    }

    private static int valueEnd(byte[] bytes, int start, int end) {
        int stop = HeaderLines.lineEnd(bytes, start, end);
        while (stop > start && isBlank(bytes[stop - 1])) {
            stop--;
        }
        return stop;
    }

    private static boolean isBlank(byte character) {
        return character == ' ' || character == '\t';
    }

    private static boolean hasSampledParent(byte[] bytes, int offset, int end) {
        for (int line = offset; line + PARENT.length < end; line = HeaderLines.lineEnd(bytes, line, end) + 2) {
            int same = 0;
            while (same < PARENT.length && (bytes[line + same] | LOWER_CASE) == PARENT[same]) {
                same++;
            }
            if (same == PARENT.length) {
                return isSampled(bytes, line + same, valueEnd(bytes, line + same, end));
            }
        }
        return false;
    }

    /** Tests the lowest bit of the flags in {@code version-trace-parent-flags}. */
    private static boolean isSampled(byte[] bytes, int start, int stop) {
        int dashes = 0;
        for (int i = start; i < stop; i++) {
            dashes += bytes[i] == '-' ? 1 : 0;
        }
        return dashes == 3 && bytes[stop - 3] == '-' && Character.digit(bytes[stop - 1], 16) % 2 == 1;
    }

    /** All headers that have a value, by name. */
    static Map<String, List<String>> all(Message message) {
        Map<String, List<String>> headers = new TreeMap<>();
        String block =
                new String(message.buffer(), message.bodyOffset(), message.headersLength(), StandardCharsets.UTF_8);
        block.lines().skip(1).forEach(line -> {
            int colon = line.indexOf(':');
            String value = line.substring(colon + 1).strip();
            if (colon > 0 && !value.isEmpty()) {
                headers.computeIfAbsent(line.substring(0, colon), name -> new ArrayList<>())
                        .add(value);
            }
        });
        return headers;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
