package dev.natsbroker.broker.config.conf;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Characters that word processors and web pages substitute for ASCII ones: curly quotes, no-break spaces and invisible characters. Outside of
 * quotes they would silently become part of a name or a password.
 */
final class ConfusableCharacters {
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;
    private static final int ZERO_WIDTH_JOINER = 0x200D;
    private static final int LOW_QUOTE = 0x201A;
    private static final int LOW_DOUBLE_QUOTE = 0x201E;

    private ConfusableCharacters() {}

    /** Whether this character is invisible or easily mistaken for another. */
    static boolean isLikely(int c) {
        if (c < 0x80) {
            return false;
        }
        return switch (Character.getType(c)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.CONTROL -> true;
            // Some languages, and emoji, need the joiners.
            case Character.FORMAT -> c != ZERO_WIDTH_NON_JOINER && c != ZERO_WIDTH_JOINER;
            default -> isCurlyQuote(c);
        };
    }

    static boolean isCurlyQuote(int c) {
        int type = Character.getType(c);
        return type == Character.INITIAL_QUOTE_PUNCTUATION
                || type == Character.FINAL_QUOTE_PUNCTUATION
                || c == LOW_QUOTE
                || c == LOW_DOUBLE_QUOTE;
    }

    /** The error message for such a character outside of quotes. */
    static String outsideQuotes(int c) {
        return "unexpected " + named(c) + ": type " + (isCurlyQuote(c) ? "\" or '" : "a plain space or nothing")
                + " instead, or enclose the whole string in straight quotes if it is intended";
    }

    /** The error message for a curly quote where a straight quote should close a string. */
    static String endOfText(int c) {
        return "unexpected " + named(c)
                + " at the end of a line: a string that begins with a straight quote must end with one";
    }

    /** The warning for a quoted user name or secret that contains such characters; null if it contains none. */
    static @Nullable String inLogin(String text) {
        int[] characters = text.codePoints().toArray();
        for (int i = 0; i < characters.length; i++) {
            boolean inside = i > 0 && i < characters.length - 1;
            if (isLikely(characters[i]) && !(inside && isCurlyQuote(characters[i]))) {
                return "it holds " + named(characters[i])
                        + ", which clients are not likely to send; use plain characters";
            }
        }
        return null;
    }

    private static String named(int c) {
        return String.format(
                Locale.ROOT,
                "U+%04X (%s)",
                c,
                String.valueOf(Character.getName(c)).toLowerCase(Locale.ROOT));
    }
}
