package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/**
 * A view of one line that the server has sent. Reused for each line, so that reading allocates nothing. Owned by the reader thread.
 *
 * <pre>
 * MSG  subject sid [reply] size CRLF
 * HMSG subject sid [reply] headerSize size CRLF
 * </pre>
 */
final class ControlLine {
    private static final byte[] MSG = Ascii.bytes("MSG ");
    private static final byte[] HMSG = Ascii.bytes("HMSG ");
    private static final byte[] ACK_PREFIX = Ascii.bytes("$JS.ACK.");
    private static final int INVALID = -1;

    private byte[] bytes = {};
    private int subjectStart;
    private int subjectEnd;
    private int sidEnd;
    private int replyEnd;
    private int end;
    private int separators;
    private boolean hasHeaders;
    private int headerSize;
    private int size;

    /** Looks at the line that begins at {@code from}; returns false if it does not end before {@code to}. */
    boolean read(byte[] source, int from, int to) {
        bytes = source;
        separators = 0;
        int spaces = 0;
        for (int i = from; i < to; i++) {
            byte b = source[i];
            if (b > ' ') {
                continue;
            }
            if (b == ' ') {
                spaces++;
                subjectEnd = spaces == 2 ? i : subjectEnd;
                sidEnd = spaces == 3 ? i : sidEnd;
            } else if (b == '\r' || b == '\t') {
                separators++;
            } else if (b == '\n') {
                end = i + 1;
                readSizes(from, spaces);
                return true;
            }
        }
        return false;
    }

    private void readSizes(int from, int spaces) {
        hasHeaders = spaces >= 4 && Ascii.startsWith(bytes, from, end, HMSG);
        if (!hasHeaders && !(spaces >= 3 && Ascii.startsWith(bytes, from, end, MSG))) {
            size = INVALID;
            return;
        }
        subjectStart = from + (hasHeaders ? HMSG.length : MSG.length);
        int lastSpace = spaceBefore(end);
        size = number(lastSpace + 1, end - 2);
        replyEnd = hasHeaders ? spaceBefore(lastSpace) : lastSpace;
        headerSize = hasHeaders ? number(replyEnd + 1, lastSpace) : 0;
    }

    private int spaceBefore(int position) {
        int i = position - 1;
        while (bytes[i] != ' ') {
            i--;
        }
        return i;
    }

    private int number(int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = value * 10 + (bytes[i] - '0');
            if (!Ascii.isDigit(bytes[i]) || value > Integer.MAX_VALUE) {
                return INVALID;
            }
        }
        return from < to ? (int) value : INVALID;
    }

    /** Whether a message follows; false also for sizes that make no sense, which the client library reports. */
    boolean isMessage() {
        return size != INVALID && headerSize != INVALID && headerSize <= size;
    }

    /** Whether the client library, which takes a tab or CR for the end of a field, reads the fields as the server meant them. */
    boolean isReadable(int maxLength) {
        return separators == 1 && end - 2 - subjectStart <= maxLength;
    }

    /** The position after the line. */
    int end() {
        return end;
    }

    boolean hasHeaders() {
        return hasHeaders;
    }

    int headerSize() {
        return headerSize;
    }

    int payloadSize() {
        return size - headerSize;
    }

    /** The bytes of the whole message, with this line and the last line end. */
    long messageSize() {
        return (long) (hasHeaders ? HMSG.length : MSG.length) + (end - subjectStart) + size + 2;
    }

    boolean subjectEndsWith(char last) {
        return bytes[subjectEnd - 1] == last;
    }

    boolean hasSid(byte[] sid) {
        return Arrays.equals(sid, 0, sid.length, bytes, subjectEnd + 1, sidEnd);
    }

    boolean hasReply() {
        return replyEnd > sidEnd + 1;
    }

    /** Whether the line shows that a client has published the message, so that it is no status of the server. */
    boolean isPublished() {
        return payloadSize() > 0 || (hasReply() && Ascii.startsWith(bytes, sidEnd + 1, replyEnd, ACK_PREFIX));
    }

    int subjectStart() {
        return subjectStart;
    }

    String subject() {
        return text(subjectStart, subjectEnd);
    }

    String sid() {
        return text(subjectEnd + 1, sidEnd);
    }

    /** Empty if there is none. */
    String reply() {
        return hasReply() ? text(sidEnd + 1, replyEnd) : "";
    }

    private String text(int from, int to) {
        return new String(bytes, from, to - from, ISO_8859_1);
    }
}
