package dev.natsbroker.broker.jetstream.stream.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The last token of a reply subject by which a producer numbers its messages. Its fields are big-endian, in the digits of base64url. See
 * docs/internals/producers.md. Reused; owned by the lane.
 *
 * <pre>
 *   0      4      12       20       23      24        25    33
 *   | $SEQ | name | number | behind | flags | attempt | tag |
 * </pre>
 */
public final class Stamp {
    /** How many characters follow the name, with which the text of the producer ends. */
    public static final int AFTER_NAME = 21;

    private static final int LENGTH = 33;
    private static final int NAME_AT = 4;
    private static final int NUMBER_AT = 12;
    private static final int DETAILS_AT = 20;
    private static final int TAG_AT = 25;
    private static final int DIGIT_BITS = 6;
    private static final int BEHIND_LIMIT = 1 << 16;

    private static final int OPEN = 1;
    private static final int REPEAT = 2;
    private static final int STRICT = 4;
    private static final int FALLBACK_ID = 8;

    private static final byte[] MARKER = "$SEQ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DIGITS = digits();

    private long number;
    private long details;
    private long tag;

    private static byte[] digits() {
        String alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        byte[] values = new byte[256];
        Arrays.fill(values, (byte) -1);
        for (int i = 0; i < alphabet.length(); i++) {
            values[alphabet.charAt(i)] = (byte) i;
        }
        return values;
    }

    /** Reads the stamp of a reply subject; returns false if it has none, or a malformed one. */
    public boolean read(byte[] reply, int offset, int length) {
        int at = offset + length - LENGTH;
        if (!isAt(reply, offset, length)) {
            return false;
        }
        number = numberOf(reply, offset + length);
        details = (long) fourDigits(reply, at + DETAILS_AT) << DIGIT_BITS | digit(reply[at + TAG_AT - 1]);
        tag = tagOf(reply, offset + length);
        return (eightDigits(reply, at + NAME_AT) | number | details | tag) >= 0
                && behind() < Math.min(number, BEHIND_LIMIT)
                && (!isOpen() || number == 1);
    }

    /** Whether a reply subject ends with a stamp, which may be malformed. */
    public static boolean isAt(byte[] reply, int offset, int length) {
        int at = offset + length - LENGTH;
        return at >= offset && reply[at] == '$' && isMarkedToken(reply, offset, at);
    }

    /** Whether the stamp that ends at {@code end} says that an earlier attempt may have been stored. */
    public static boolean isRepeatAt(byte[] reply, int end) {
        return (fourDigits(reply, end - LENGTH + DETAILS_AT) & REPEAT) != 0;
    }

    private static boolean isMarkedToken(byte[] reply, int offset, int at) {
        return (at == offset || reply[at - 1] == '.') && Arrays.equals(reply, at, at + NAME_AT, MARKER, 0, NAME_AT);
    }

    /** The number in the stamp that ends at {@code end}. */
    public static long numberOf(byte[] reply, int end) {
        return eightDigits(reply, end - LENGTH + NUMBER_AT);
    }

    /** The tag in the stamp that ends at {@code end}. */
    public static long tagOf(byte[] reply, int end) {
        return eightDigits(reply, end - LENGTH + TAG_AT);
    }

    /** Negative if a character is no digit, whose -1 sets the sign for good. Without a loop, the digits are looked up side by side. */
    private static long eightDigits(byte[] text, int at) {
        return (long) fourDigits(text, at) << 4 * DIGIT_BITS | fourDigits(text, at + 4);
    }

    private static int fourDigits(byte[] text, int at) {
        return digit(text[at]) << 3 * DIGIT_BITS
                | digit(text[at + 1]) << 2 * DIGIT_BITS
                | digit(text[at + 2]) << DIGIT_BITS
                | digit(text[at + 3]);
    }

    private static int digit(byte character) {
        return DIGITS[character & 0xFF];
    }

    /** Counts the producer's messages, from 1. */
    public long number() {
        return number;
    }

    private long behind() {
        return details >>> 2 * DIGIT_BITS;
    }

    /** The lowest number whose outcome the producer still waits for. */
    public long floor() {
        return number - behind();
    }

    /** The fields between the number and the tag, as the tag covers them. */
    public long details() {
        return details;
    }

    /** The 48 bits that authenticate the number and the details. */
    public long tag() {
        return tag;
    }

    /** Whether it is the first message of a producer, which has no key yet. */
    public boolean isOpen() {
        return has(OPEN);
    }

    /** Whether an earlier attempt may have been stored. */
    public boolean isRepeat() {
        return has(REPEAT);
    }

    /** Whether a refusal leaves the number unused, so that no later message passes this one. */
    public boolean isStrict() {
        return has(STRICT);
    }

    /** Whether the message's id is only meant for servers that ignore stamps. */
    public boolean hasFallbackId() {
        return isOpen() && has(FALLBACK_ID);
    }

    private boolean has(int flag) {
        return (details >>> DIGIT_BITS & flag) != 0;
    }
}
