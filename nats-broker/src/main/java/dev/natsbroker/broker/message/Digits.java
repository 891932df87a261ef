package dev.natsbroker.broker.message;

import java.util.stream.LongStream;

/** Numbers as ASCII digits, written and read in place. */
public final class Digits {
    /** The maximum length of a number in bytes, including its sign. */
    public static final int LENGTH_MAX = 20;

    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> power * 10).limit(19).toArray();

    /** The two digits of each number below 100. */
    private static final byte[] PAIRS = new byte[200];

    static {
        for (int i = 0; i < 100; i++) {
            PAIRS[2 * i] = (byte) ('0' + i / 10);
            PAIRS[2 * i + 1] = (byte) ('0' + i % 10);
        }
    }

    private Digits() {}

    /** Writes {@code value} (not negative) at {@code offset}; returns the offset after it. */
    public static int write(long value, byte[] target, int offset) {
        int end = offset + count(value);
        long rest = value;
        int at = end;
        while (rest >= 10) {
            long quotient = rest / 100;
            int pair = 2 * (int) (rest - quotient * 100);
            target[--at] = PAIRS[pair + 1];
            target[--at] = PAIRS[pair];
            rest = quotient;
        }
        if (at > offset) {
            target[offset] = (byte) ('0' + rest);
        }
        return end;
    }

    /** The number of digits of {@code value} (not negative). */
    public static int count(long value) {
        if (value < 10) {
            return 1;
        }
        // 1233 / 4096 approximates log10(2), so this is the number of digits or one less.
        int estimate = ((Long.SIZE - Long.numberOfLeadingZeros(value)) * 1233) >>> 12;
        return value >= POWERS_OF_TEN[estimate] ? estimate + 1 : estimate;
    }

    /** Parses {@code length} digits; returns -1 if they are not digits or too many. */
    public static long parse(byte[] source, int offset, int length) {
        if (length <= 0 || length > 19) {
            return -1;
        }
        long value = 0;
        for (int i = offset; i < offset + length; i++) {
            int digit = source[i] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            value = value * 10 + digit;
        }
        return value < 0 ? -1 : value;
    }
}
