package dev.natsbroker.bench.faults;

import java.util.SplittableRandom;

/**
 * Pads a string with letters derived from it, so that a whole payload can be verified from the string alone.
 *
 * @param bytes the minimum size of a payload; a string of at least this size is not padded
 */
record Padding(int bytes) {
    static final Padding NONE = new Padding(0);

    private static final char MARK = '|';
    private static final int SHOWN_MAX = 24;

    /** The payload for an ASCII string without {@code |}. */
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

    /** The string in a payload. If the padding differs from that of {@link #add}, returns a short description that equals no valid string. */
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
