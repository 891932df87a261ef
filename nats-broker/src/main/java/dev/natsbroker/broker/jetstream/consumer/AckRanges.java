package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.Digits;

/**
 * The argument of {@code +ACKS}: ascending, inclusive ranges of stream sequences, as in {@code 7-500,502,504-510}. Parses in place; reused for each
 * message, owned by the lane.
 */
final class AckRanges {
    private static final int TEXT_MAX = 4 << 10;
    private static final int SEQUENCES_MAX = 1 << 16;

    long from;
    long to;

    private int at;
    private int end;

    /** Checks the whole text, and goes before its first range; returns its last sequence, or 0 if it is malformed or too long. */
    long open(byte[] text, int offset, int length) {
        if (length > TEXT_MAX) {
            return 0;
        }
        end = offset + length;
        at = offset;
        long last = 0;
        long sequences = 0;
        while (next(text)) {
            if (from <= last || to < from || to - from >= SEQUENCES_MAX - sequences) {
                return 0;
            }
            sequences += to - from + 1;
            last = to;
        }
        at = offset;
        return last;
    }

    /** Advances to the next range of the same text; a bound that is not a number becomes -1. */
    boolean next(byte[] text) {
        if (at > end) {
            return false;
        }
        int comma = indexOf(',', text, end);
        int dash = indexOf('-', text, comma);
        from = Digits.parse(text, at, dash - at);
        to = dash == comma ? from : Digits.parse(text, dash + 1, comma - dash - 1);
        at = comma + 1;
        return true;
    }

    private int indexOf(char wanted, byte[] text, int limit) {
        int i = at;
        while (i < limit && text[i] != wanted) {
            i++;
        }
        return i;
    }
}
