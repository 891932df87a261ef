package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/** Protocol text as bytes, or as a string with one character for each byte. */
public final class Ascii {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private Ascii() {}

    public static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    public static String text(byte[] bytes, int from, int length) {
        return new String(bytes, from, length, ISO_8859_1);
    }

    /** Returns the position after the text. */
    @SuppressWarnings("deprecation") // takes the low byte of each character, as is wanted here, and in bulk
    public static int put(byte[] bytes, int at, String text) {
        text.getBytes(0, text.length(), bytes, at);
        return at + text.length();
    }

    /** Returns the position after the number, which must not be negative. */
    public static int putDecimal(byte[] bytes, int at, long number) {
        int end = at + 1;
        for (long rest = number / 10; rest > 0; rest /= 10) {
            end++;
        }
        long rest = number;
        for (int digit = end - 1; digit >= at; digit--) {
            bytes[digit] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return end;
    }

    static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    static boolean startsWith(byte[] bytes, int from, int to, byte[] prefix) {
        return to - from >= prefix.length && Arrays.equals(bytes, from, from + prefix.length, prefix, 0, prefix.length);
    }

    /** Writes each character that is not {@code allowed} as {@code %XX}. */
    static String percentEncode(String text, IntPredicate allowed) {
        StringBuilder encoded = new StringBuilder(text.length());
        text.chars().forEach(c -> {
            if (allowed.test(c)) {
                encoded.append((char) c);
            } else {
                encoded.append('%').append(HEX.toHexDigits((byte) c));
            }
        });
        return encoded.toString();
    }

    /** Foreign text as it may stand in a log: printable, and short. */
    static String quote(String text) {
        int max = 100;
        String shown = text.length() <= max ? text : text.substring(0, max) + "...";
        return "'" + percentEncode(shown, c -> c >= ' ' && c <= '~') + "'";
    }
}
