package dev.natsbroker.broker.config.conf;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Characters that word processors and web pages put in the place of plain ones: curly quotes, no-break spaces, signs that cannot be
 * seen. Outside of quotes they would silently become part of a name or a password.
 */
final class ConfusableCharacters {
    private static final int ZERO_WIDTH_NON_JOINER = 0x200C;
    private static final int ZERO_WIDTH_JOINER = 0x200D;
    private static final int LOW_QUOTE = 0x201A;
    private static final int LOW_DOUBLE_QUOTE = 0x201E;

    private ConfusableCharacters() {}

    /** Whether somebody who reads the file takes this character for another one, or for nothing. */
    static boolean isLikely(int c) {
        if (c < 0x80) {
            return false;
        }
        return switch (Character.getType(c)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.CONTROL -> true;
            // The joiners are part of how some languages, and emoji, are written.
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

    /** What to tell about such a character outside of quotes. */
    static String outsideQuotes(int c) {
        return "unexpected " + named(c) + ": type " + (isCurlyQuote(c) ? "\" or '" : "a plain blank or nothing")
                + " instead, or put the whole text between plain quotes if it is meant";
    }

    /** What to tell about a curly quote that stands where a plain one should end a text. */
    static String endOfText(int c) {
        return "unexpected " + named(c)
                + " at the end of a line: a text that begins with a plain quote ends with one, too";
    }

    /** What to tell about a name or a secret that holds such characters between plain quotes; null if it holds none. */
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
