package dev.natsbroker.broker.protocol;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;

/**
 * The fast path for a PUB in its usual form that is complete in the read buffer: {@code PUB subject [reply] size CRLF payload CRLF} with
 * single spaces. Everything else falls back to the general decoder, which also detects errors. This is the hottest code of the broker: one
 * pass over the line, no allocation.
 */
final class CommonPublish {
    /** The operation is not in this form, or is incomplete. */
    static final int NOT_COMMON = -3;

    private static final int DIGITS_MAX = 9;
    private static final int VERB_LENGTH = 4;

    private final Message message = new Message();
    private int size;
    private int lineStart;
    /** The length of the line, including its CRLF. */
    private int lineLength;

    private int subjectLength;
    private int replyLength;

    /** The message of the last successful call. */
    Message message() {
        return message;
    }

    /** Decodes the bytes from {@code at}, a {@code P}; returns the position after the message or {@link #NOT_COMMON}. */
    int decode(byte[] bytes, int at, int to, int controlLineMax, int payloadMax) {
        int subjectStart = at + VERB_LENGTH;
        if (subjectStart >= to
                || (bytes[at + 1] | 0x20) != 'u'
                || (bytes[at + 2] | 0x20) != 'b'
                || bytes[at + 3] != ' ') {
            return NOT_COMMON;
        }
        int subjectEnd = Words.tokenEnd(bytes, subjectStart, to);
        if (subjectEnd == to || subjectEnd == subjectStart || bytes[subjectEnd] != ' ') {
            return NOT_COMMON;
        }
        int second = subjectEnd + 1;
        replyLength = 0;
        int lineEnd = sizeEnd(bytes, second, to);
        if (lineEnd == NOT_COMMON) {
            int replyEnd = Words.tokenEnd(bytes, second, to);
            if (replyEnd == to || replyEnd == second || bytes[replyEnd] != ' ') {
                return NOT_COMMON;
            }
            lineEnd = sizeEnd(bytes, replyEnd + 1, to);
            if (lineEnd == NOT_COMMON) {
                return NOT_COMMON;
            }

            replyLength = replyEnd - second;
        }
        if (lineEnd - subjectStart > controlLineMax || size > payloadMax) {
            return NOT_COMMON;
        }
        lineStart = at;
        lineLength = lineEnd + 2 - at;
        subjectLength = subjectEnd - subjectStart;
        return show(bytes, at, to);
    }

    /**
     * Decodes the next message if it has the same control line as the previous one: a burst often has one subject and one size, and comparing
     * a line is cheaper than parsing it.
     */
    int decodeRepeated(byte[] bytes, int at, int to) {
        return to - at > lineLength && Subjects.equal(bytes, lineStart, bytes, at, lineLength)
                ? show(bytes, at, to)
                : NOT_COMMON;
    }

    private int show(byte[] bytes, int at, int to) {
        int payloadEnd = at + lineLength + size;
        if (payloadEnd + 2 > to || bytes[payloadEnd] != '\r' || bytes[payloadEnd + 1] != '\n') {
            return NOT_COMMON;
        }
        int second = at + VERB_LENGTH + subjectLength + 1;
        message.point(bytes, at + VERB_LENGTH, subjectLength, second, replyLength);
        message.body(at + lineLength, 0, size);
        message.tail(bytes, second, payloadEnd + 2 - second);
        return payloadEnd + 2;
    }

    /** Reads one to nine digits up to CRLF into {@link #size}; returns the position of the CR. */
    private int sizeEnd(byte[] bytes, int from, int to) {
        int value = 0;
        int i = from;
        int digit;
        while (i < to && (digit = bytes[i] - '0') >= 0 && digit <= 9) {
            value = value * 10 + digit;
            i++;
        }
        int digits = i - from;
        if (digits == 0 || digits > DIGITS_MAX || i + 1 >= to || bytes[i] != '\r' || bytes[i + 1] != '\n') {
            return NOT_COMMON;
        }
        size = value;
        return i;
    }
}
