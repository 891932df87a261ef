package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The payload of MSG.NEXT: empty, a number, or JSON, parsed as leniently as nats-server does. JSON in the form that clients send takes a fast
 * path; anything else goes to the general parser, which produces the error messages.
 */
@JsonStruct
final class NextRequest {
    private static final byte[] API_LEVEL = AsciiBuffer.of("Nats-Required-Api-Level:");

    long expiresNanos;
    long batch;
    long maxBytes;
    boolean noWait;

    @JsonName("idle_heartbeat")
    long heartbeatNanos;
    /** Whether the request was JSON; the rules of priority groups apply only then. */
    transient boolean hasGroup;

    String group = "";
    long minPending;
    long minAckPending;
    String id = "";
    long priority;
    /** The size of the largest pack that the client wants; 0 or less for none. */
    long packBytes;

    private NextRequest() {}

    /**
     * Parses a payload.
     *
     * @throws GoJsonException with the message for the status line
     */
    static NextRequest read(byte[] bytes, int offset, int length) {
        int start = offset;
        int end = offset + length;
        while (start < end && isBlank(bytes[start])) {
            start++;
        }
        while (end > start && isBlank(bytes[end - 1])) {
            end--;
        }
        NextRequest request = new NextRequest();
        if (start < end && bytes[start] == '{') {
            if (!new FlatJson(bytes, start, end).read(request)) {
                request = GoJson.read(Arrays.copyOfRange(bytes, start, end), NextRequest.class);
            }
            request.hasGroup = true;
            if (request.heartbeatNanos > 0 && request.heartbeatNanos > request.expiresNanos / 2) {
                throw new GoJsonException("heartbeat value too large");
            }
        } else {
            request.batch = number(bytes, start, end);
        }
        return request;
    }

    /** The payload that asks for what is left of this request; {@code nanos} is 0 if it does not expire. */
    byte[] rest(long messages, long bytes, long nanos) {
        if (!hasGroup) {
            return AsciiBuffer.of(Long.toString(messages));
        }
        byte[] json = GoJson.compact(this);
        NextRequest rest = read(json, 0, json.length);
        rest.batch = messages;
        rest.maxBytes = bytes;
        rest.expiresNanos = nanos;
        rest.heartbeatNanos = Math.min(heartbeatNanos, nanos / 2);
        return GoJson.compact(rest);
    }

    private static long number(byte[] bytes, int start, int end) {
        try {
            return Long.parseLong(new String(bytes, start, end - start, StandardCharsets.ISO_8859_1));
        } catch (NumberFormatException e) {
            return 1;
        }
    }

    private static boolean isBlank(byte value) {
        return value == ' ' || value >= '\t' && value <= '\r';
    }

    /** Parses a flat object of unescaped names and strings, integers and booleans. */
    private static final class FlatJson {
        private static final int EXPIRES = 0;
        private static final int BATCH = 1;
        private static final int MAX_BYTES = 2;
        private static final int HEARTBEAT = 3;
        private static final int MIN_PENDING = 4;
        private static final int MIN_ACK_PENDING = 5;
        private static final int PRIORITY = 6;
        private static final int NO_WAIT = 7;
        private static final int GROUP = 8;
        private static final int ID = 9;
        private static final int PACK_BYTES = 10;
        private static final byte[][] NAMES = {
            AsciiBuffer.of("expires"),
            AsciiBuffer.of("batch"),
            AsciiBuffer.of("max_bytes"),
            AsciiBuffer.of("idle_heartbeat"),
            AsciiBuffer.of("min_pending"),
            AsciiBuffer.of("min_ack_pending"),
            AsciiBuffer.of("priority"),
            AsciiBuffer.of("no_wait"),
            AsciiBuffer.of("group"),
            AsciiBuffer.of("id"),
            AsciiBuffer.of("pack_bytes")
        };
        private static final byte[] TRUE = AsciiBuffer.of("true");
        private static final byte[] FALSE = AsciiBuffer.of("false");

        private final byte[] bytes;
        private final int end;
        private int at;

        FlatJson(byte[] bytes, int start, int end) {
            this.bytes = bytes;
            this.at = start + 1;
            this.end = end;
        }

        /** Returns false for any other input, leaving the request partly filled. */
        boolean read(NextRequest into) {
            if (peek() == '}') {
                return at + 1 == end;
            }
            while (true) {
                if (!readMember(into)) {
                    return false;
                }
                int next = peek();
                at++;
                if (next == '}') {
                    return at == end;
                }
                if (next != ',') {
                    return false;
                }
            }
        }

        private boolean readMember(NextRequest into) {
            if (peek() != '"') {
                return false;
            }
            int start = at + 1;
            if (!skipText()) {
                return false;
            }
            int name = nameAt(start, at - 1 - start);
            if (name < 0 || peek() != ':') {
                return false;
            }
            at++;
            int first = peek();
            if (first == '"') {
                return setText(into, name);
            }
            return first == 't' || first == 'f' ? setFlag(into, name) : setNumber(into, name);
        }

        private int nameAt(int start, int length) {
            for (int i = 0; i < NAMES.length; i++) {
                byte[] name = NAMES[i];
                if (name.length == length && Subjects.equal(name, 0, bytes, start, length)) {
                    return i;
                }
            }
            return -1;
        }

        private boolean setText(NextRequest into, int name) {
            int start = at + 1;
            if (!skipText()) {
                return false;
            }
            String value = new String(bytes, start, at - 1 - start, StandardCharsets.ISO_8859_1);
            switch (name) {
                case GROUP -> into.group = value;
                case ID -> into.id = value;
                default -> {
                    return false;
                }
            }
            return true;
        }

        private boolean setFlag(NextRequest into, int name) {
            byte[] word = bytes[at] == 't' ? TRUE : FALSE;
            if (end - at < word.length || !Subjects.equal(word, 0, bytes, at, word.length)) {
                return false;
            }
            at += word.length;
            into.noWait = word == TRUE;
            return name == NO_WAIT;
        }

        private boolean setNumber(NextRequest into, int name) {
            int start = at;
            while (at < end && bytes[at] >= '0' && bytes[at] <= '9') {
                at++;
            }
            long value = Digits.parse(bytes, start, at - start);
            if (value < 0 || at - start > 1 && bytes[start] == '0') {
                return false;
            }
            switch (name) {
                case EXPIRES -> into.expiresNanos = value;
                case BATCH -> into.batch = value;
                case MAX_BYTES -> into.maxBytes = value;
                case HEARTBEAT -> into.heartbeatNanos = value;
                case MIN_PENDING -> into.minPending = value;
                case MIN_ACK_PENDING -> into.minAckPending = value;
                case PRIORITY -> into.priority = value;
                case PACK_BYTES -> into.packBytes = value;
                default -> {
                    return false;
                }
            }
            return true;
        }

        /** Skips an ASCII string without escapes. */
        private boolean skipText() {
            at++;
            while (at < end && bytes[at] != '"') {
                if (bytes[at] == '\\' || bytes[at] < ' ') {
                    return false;
                }
                at++;
            }
            at++;
            return at <= end;
        }

        private int peek() {
            while (at < end && isBlank(bytes[at])) {
                at++;
            }
            return at < end ? bytes[at] : -1;
        }
    }

    /** Whether this server has the API level that the headers of a pull request require. */
    static boolean isApiLevelMet(Message pull) {
        String level = HeaderLines.value(pull, API_LEVEL);
        return level == null || ApiLevel.isMet(level);
    }
}
