package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.HeaderLines;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The offsets of the known headers in a header block. Found in one pass without copying; the first occurrence of a name counts; a value is the
 * rest of its line without leading spaces. Reused; owned by the lane, valid as long as the bytes are.
 */
public final class PublishHeaders {
    private static final int COUNT = PublishHeader.values().length;

    private final int[] starts = new int[COUNT];
    private final int[] lengths = new int[COUNT];
    private byte[] bytes = new byte[0];
    private long present;

    /** Resets to a message without headers. */
    public void clear() {
        present = 0;
    }

    /** Finds the headers of a block ({@code length} 0: none). */
    public void scan(byte[] source, int offset, int length) {
        present = 0;
        bytes = source;
        int end = offset + length;
        int line = HeaderLines.lineEnd(source, offset, end) + 2;
        while (line < end) {
            int stop = HeaderLines.lineEnd(source, line, end);
            if (source[line] == 'N' || source[line] == 'K') {
                take(source, line, stop);
            }
            line = stop + 2;
        }
    }

    private void take(byte[] source, int line, int stop) {
        int colon = line;
        while (colon < stop && source[colon] != ':') {
            colon++;
        }
        if (colon == stop) {
            return;
        }
        PublishHeader header = PublishHeader.of(source, line, colon - line);
        if (header == null || has(header)) {
            return;
        }
        int value = colon + 1;
        while (value < stop && source[value] == ' ') {
            value++;
        }
        int index = header.ordinal();
        present |= 1L << index;
        starts[index] = value;
        lengths[index] = stop - value;
    }

    /** Whether none of the known headers is present. */
    public boolean isEmpty() {
        return present == 0;
    }

    /** Whether the header is present, possibly with an empty value. */
    public boolean has(PublishHeader header) {
        return (present >>> header.ordinal() & 1) != 0;
    }

    /** Whether the header is present with a non-empty value. */
    public boolean hasValue(PublishHeader header) {
        return has(header) && lengths[header.ordinal()] > 0;
    }

    /** The bytes that hold the values. */
    public byte[] bytes() {
        return bytes;
    }

    /** Where the value starts; only for a header that is present. */
    public int start(PublishHeader header) {
        return starts[header.ordinal()];
    }

    /** The length of the value, 0 if the header is absent. */
    public int length(PublishHeader header) {
        return has(header) ? lengths[header.ordinal()] : 0;
    }

    /** The value as a string, empty if the header is absent. */
    public String text(PublishHeader header) {
        return has(header) ? new String(bytes, start(header), length(header), StandardCharsets.UTF_8) : "";
    }

    /** A copy of the value, empty if the header is absent. */
    public byte[] copy(PublishHeader header) {
        return has(header) ? Arrays.copyOfRange(bytes, start(header), start(header) + length(header)) : new byte[0];
    }

    /** Whether the value is {@code expected}. */
    public boolean is(PublishHeader header, byte[] expected) {
        return length(header) == expected.length
                && Arrays.equals(bytes, start(header), start(header) + expected.length, expected, 0, expected.length);
    }

    /** Whether the value is {@code lowerCase}, ignoring case. */
    public boolean isIgnoringCase(PublishHeader header, String lowerCase) {
        int length = length(header);
        if (length != lowerCase.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            int letter = bytes[start(header) + i];
            if ((letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter) != lowerCase.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The value as a number; -1 if it is not one. */
    public long number(PublishHeader header) {
        int length = length(header);
        return length == 0 ? -1 : Digits.parse(bytes, start(header), length);
    }
}
