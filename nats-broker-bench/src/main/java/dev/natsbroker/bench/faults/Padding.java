package dev.natsbroker.bench.faults;

import java.util.SplittableRandom;

/**
 * Fills texts up with letters that follow from the text. So a whole payload can be checked by one who keeps only its text.
 *
 * @param bytes the least size of a payload; a text that has it stays as it is
 */
record Padding(int bytes) {
    static final Padding NONE = new Padding(0);

    private static final char MARK = '|';
    private static final int SHOWN_MAX = 24;

    /** The payload for an ASCII text without {@code |}. */
    String add(String text) {
        if (text.length() >= bytes) {
            return text;
        }
        SplittableRandom letters = new SplittableRandom(text.hashCode());
        StringBuilder payload = new StringBuilder(bytes).append(text).append(MARK);
        while (payload.length() < bytes) {
            payload.append((char) ('a' + letters.nextInt(26)));
        }
        return payload.toString();
    }

    /** The text of a payload; if its padding is not exactly that of {@link #add}, a short description that equals no text. */
    String remove(String payload) {
        int mark = payload.indexOf(MARK);
        String text = mark < 0 ? payload : payload.substring(0, mark);
        if (add(text).equals(payload)) {
            return text;
        }
        return "%s%cwrong padding, %d characters with hash %08x"
                .formatted(
                        text.substring(0, Math.min(text.length(), SHOWN_MAX)).strip(),
                        MARK,
                        payload.length(),
                        payload.hashCode());
    }
}
