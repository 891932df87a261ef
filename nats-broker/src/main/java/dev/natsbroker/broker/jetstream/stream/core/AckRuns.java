package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.stream.message.Stamp;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Collects the acknowledgements of one publisher, to send them as one. A publisher asks for that by numbering its messages in their reply
 * subjects: {@code <prefix>.$RUN<number>}. The first message's acknowledgement then stands for all, by a further field:
 *
 * <pre>
 *   {"stream":"S","seq":41,"runs":[7,41,3,11,50,2]}      messages 7 to 9 have sequences 41 to 43; 11 and 12 have 50 and 51
 * </pre>
 *
 * A number may be followed by {@code _<tag>}. The field {@code proof} is then the sum of the tags, which shows the publisher that the sender of
 * the acknowledgement has seen each message.
 *
 * <p>Messages whose {@link Stamp} was honoured are <i>ordered</i>, and have their number and tag in that.
 *
 * <p>Owned by the lane; nothing is allocated for a message.
 */
final class AckRuns {
    static final int MESSAGES_MAX = 1024;

    /** Keeps an acknowledgement about as small as a response of the API. */
    static final int RUNS_MAX = 32;

    private static final byte TAG_SEPARATOR = '_';

    private static final int NUMBER = 0;
    private static final int SEQUENCE = 1;
    private static final int COUNT = 2;
    private static final int FIELDS = 3;
    private static final byte[] MARKER = ascii(".$RUN");
    private static final byte[] RUNS_START = ascii(",\"runs\":[");
    private static final byte[] COMMA = ascii(",");
    private static final byte[] RUNS_END = ascii("]");
    private static final byte[] PROOF = ascii(",\"proof\":");
    private static final byte[] ORDERED_END = ascii(PublishAcks.ORDERED_FIELD + "}");
    private static final byte[] END = ascii("}");

    /** The reply subject of the first message. */
    private byte[] reply = {};

    private int replyLength;
    private int prefixLength;
    private boolean areOrdered;
    private long[] fields = {};
    private int size;
    private int messages;
    private long proof;

    boolean isEmpty() {
        return messages == 0;
    }

    /** Starts with the given message; returns false if its publisher has not asked for runs. Must be {@linkplain #isEmpty empty}. */
    boolean start(long sequence, boolean isOrdered, byte[] subject, int offset, int length) {
        prefixLength = isOrdered ? length - Stamp.AFTER_NAME : prefixLengthOf(subject, offset, length);
        if (prefixLength == 0) {
            return false;
        }
        if (reply.length < length) {
            reply = new byte[2 * length];
            fields = new long[FIELDS * RUNS_MAX];
        }
        System.arraycopy(subject, offset, reply, 0, length);
        replyLength = length;
        areOrdered = isOrdered;
        return append(sequence, subject, offset, length);
    }

    /** The length up to the number, or 0 if the subject has no marker. */
    private static int prefixLengthOf(byte[] subject, int offset, int length) {
        int digits = offset + length;
        while (digits > offset && isOfNumberOrTag(subject[digits - 1])) {
            digits--;
        }
        int marker = digits - MARKER.length;
        return marker >= offset && Arrays.equals(subject, marker, digits, MARKER, 0, MARKER.length)
                ? digits - offset
                : 0;
    }

    private static boolean isOfNumberOrTag(byte b) {
        return (b >= '0' && b <= '9') || b == TAG_SEPARATOR;
    }

    /** Adds a further message; returns false if it is of another publisher, or there is no room. */
    boolean add(long sequence, boolean isOrdered, byte[] subject, int offset, int length) {
        return !isEmpty()
                && messages < MESSAGES_MAX
                && isOrdered == areOrdered
                && (isOrdered ? length == replyLength : length > prefixLength)
                && Arrays.equals(subject, offset, offset + prefixLength, reply, 0, prefixLength)
                && append(sequence, subject, offset, length);
    }

    private boolean append(long sequence, byte[] subject, int offset, int length) {
        int end = offset + length;
        if (areOrdered) {
            return append(Stamp.numberOf(subject, end), sequence, Stamp.tagOf(subject, end));
        }
        int from = offset + prefixLength;
        int separator = from;
        while (separator < end && subject[separator] != TAG_SEPARATOR) {
            separator++;
        }
        long number = Digits.parse(subject, from, separator - from);
        long tag = separator == end ? 0 : Digits.parse(subject, separator + 1, end - separator - 1);
        return number >= 0 && tag >= 0 && tag <= Integer.MAX_VALUE && append(number, sequence, tag);
    }

    private boolean append(long number, long sequence, long tag) {
        if (continuesLastRun(number, sequence)) {
            fields[size - FIELDS + COUNT]++;
        } else if (size < fields.length) {
            fields[size + NUMBER] = number;
            fields[size + SEQUENCE] = sequence;
            fields[size + COUNT] = 1;
            size += FIELDS;
        } else {
            return false;
        }
        messages++;
        proof += tag;
        return true;
    }

    private boolean continuesLastRun(long number, long sequence) {
        int last = size - FIELDS;
        return last >= 0
                && number == fields[last + NUMBER] + fields[last + COUNT]
                && sequence == fields[last + SEQUENCE] + fields[last + COUNT];
    }

    /** Moves what it has collected into {@code message}. {@code start} is the text of an acknowledgement up to its sequence. */
    void drainTo(OutboundMessage message, byte[] start) {
        long first = fields[SEQUENCE];
        byte[] end = areOrdered ? ORDERED_END : END;
        int rest = (messages == 1 ? 0 : runsLength()) + end.length;
        message.to(reply, 0, replyLength)
                .openBody(0, start.length + Digits.count(first) + rest)
                .put(start)
                .putNumber(first);
        if (messages > 1) {
            putRuns(message);
        }
        message.put(end).close();
        size = 0;
        messages = 0;
        proof = 0;
    }

    private void putRuns(OutboundMessage message) {
        for (int i = 0; i < size; i++) {
            message.put(i == 0 ? RUNS_START : COMMA).putNumber(fields[i]);
        }
        message.put(RUNS_END);
        if (proof > 0) {
            message.put(PROOF).putNumber(proof);
        }
    }

    private int runsLength() {
        int length = RUNS_START.length + (size - 1) * COMMA.length + RUNS_END.length;
        for (int i = 0; i < size; i++) {
            length += Digits.count(fields[i]);
        }
        return proof > 0 ? length + PROOF.length + Digits.count(proof) : length;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
