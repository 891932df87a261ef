package dev.natsbroker.broker.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.stream.LongStream;

/** Numbers as ASCII digits, written and read in place. */
public final class Digits {
    /** The maximum length of a number in bytes, including its sign. */
    public static final int LENGTH_MAX = 20;

    private static final long[] POWERS_OF_TEN =
            LongStream.iterate(1, power -> power * 10).limit(19).toArray();

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EIGHT_DIGITS = 100_000_000;

    private Digits() {}

    /** Writes {@code value} (not negative) at {@code offset}; returns the offset after it. */
    public static int write(long value, byte[] target, int offset) {
        int end = offset + count(value);
        long rest = value;
        int at = end;
        while (at - offset > Long.BYTES) {
            long quotient = rest / EIGHT_DIGITS;
            at -= Long.BYTES;
            LONGS.set(target, at, eightDigits(rest - quotient * EIGHT_DIGITS));
            rest = quotient;
        }
        for (long digits = eightDigits(rest); at > offset; digits <<= Byte.SIZE) {
            target[--at] = (byte) (digits >>> (Long.SIZE - Byte.SIZE));
        }
        return end;
    }

    /**
     * The digits of a number below 10^8, the first in the lowest byte. It is halved into 2 parts of 4 digits, 4 of 2 and 8 of 1; one multiplication
     * divides all parts at once, where digit by digit each division would wait for the one before.
     */
    private static long eightDigits(long value) {
        long high = value / 10_000;
        long fours = high | (value - high * 10_000) << 32;
        long hundreds = ((fours * 10_486) >>> 20) & 0x0000_007F_0000_007FL;
        long twos = hundreds | (fours - hundreds * 100) << 16;
        long tens = ((twos * 103) >>> 10) & 0x000F_000F_000F_000FL;
        return tens | (twos - tens * 10) << 8 | 0x3030_3030_3030_3030L;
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
