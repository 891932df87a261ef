package dev.natsbroker.broker.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;

/** Durations as Go formats and parses them, e.g. {@code 1m30s}, {@code 700ms} or {@code -1.5h}. */
public final class GoDuration {
    /** No sensible duration is longer. */
    private static final int LENGTH_MAX = 64;

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;
    private static final long SECOND = 1_000 * MILLI;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    /** The units as UTF-8; microseconds have three names. */
    private static final byte[][] UNITS = utf8("s", "m", "h", "ms", "us", "µs", "μs", "ns");

    private static final long[] UNIT_NANOS = {SECOND, MINUTE, HOUR, MILLI, MICRO, MICRO, MICRO, 1};

    private GoDuration() {}

    private static byte[][] utf8(String... texts) {
        byte[][] bytes = new byte[texts.length][];
        for (int i = 0; i < texts.length; i++) {
            bytes[i] = texts[i].getBytes(UTF_8);
        }
        return bytes;
    }

    /**
     * Parses a duration: decimal numbers with the units ns, us, ms, s, m and h.
     *
     * @throws IllegalArgumentException with Go's message if the string is invalid
     */
    public static Duration parse(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return Duration.ofNanos(parseNanos(bytes, 0, bytes.length));
    }

    /** E.g. {@code 10s}, {@code 1m30s}, {@code 2h0m0s}, {@code 1.5ms}. */
    public static String text(long nanos) {
        if (nanos == 0) {
            return "0s";
        }
        if (nanos == Long.MIN_VALUE) {
            return "-2562047h47m16.854775808s"; // it cannot be negated
        }
        if (nanos < 0) {
            return "-" + text(-nanos);
        }
        if (nanos < MICRO) {
            return nanos + "ns";
        }
        if (nanos < MILLI) {
            return decimal(nanos, MICRO) + "µs";
        }
        if (nanos < SECOND) {
            return decimal(nanos, MILLI) + "ms";
        }
        StringBuilder text = new StringBuilder();
        if (nanos >= HOUR) {
            text.append(nanos / HOUR).append('h');
        }
        if (nanos >= MINUTE) {
            text.append(nanos % HOUR / MINUTE).append('m');
        }
        return text.append(decimal(nanos % MINUTE, SECOND)).append('s').toString();
    }

    private static String decimal(long value, long unit) {
        long whole = value / unit;
        long rest = value % unit;
        if (rest == 0) {
            return Long.toString(whole);
        }
        StringBuilder digits = new StringBuilder(Long.toString(unit + rest).substring(1));
        while (digits.charAt(digits.length() - 1) == '0') {
            digits.setLength(digits.length() - 1);
        }
        return whole + "." + digits;
    }

    /** Like {@link #parse}, for UTF-8 bytes from {@code from} to {@code to}; returns nanoseconds. Allocates nothing for a valid duration. */
    public static long parseNanos(byte[] text, int from, int to) {
        boolean isNegative = from < to && text[from] == '-';
        int at = isNegative || (from < to && text[from] == '+') ? from + 1 : from;
        if (at + 1 == to && text[at] == '0') {
            return 0;
        }
        if (at == to || to - from > LENGTH_MAX) {
            throw rejection("invalid", text, from, to);
        }
        try {
            long negated = negatedSum(text, from, at, to); // summed as a negative number, whose range is larger by one
            return isNegative ? negated : Math.negateExact(negated);
        } catch (ArithmeticException tooLong) {
            throw rejection("invalid", text, from, to);
        }
    }

    private static long negatedSum(byte[] text, int from, int first, int to) {
        long sum = 0;
        for (int at = first; at < to; ) {
            int point = digitsEnd(text, at, to);
            int fraction = point < to && text[point] == '.' ? point + 1 : point;
            int unit = digitsEnd(text, fraction, to);
            if (point == at && unit == fraction) {
                throw rejection("invalid", text, from, to);
            }
            int end = unitEnd(text, unit, to);
            long nanos = unitNanos(text, unit, end);
            if (nanos == 0) {
                String problem = unit == end ? "missing unit" : "unknown unit " + quote(text, unit, end);
                throw rejection(problem + " in", text, from, to);
            }
            sum = Math.addExact(sum, Math.multiplyExact(negatedNumber(text, at, point), nanos));
            sum = Math.subtractExact(sum, fractionOf(nanos, text, fraction, unit));
            at = end;
        }
        return sum;
    }

    private static long negatedNumber(byte[] text, int from, int to) {
        long negated = 0;
        for (int i = from; i < to; i++) {
            negated = Math.subtractExact(Math.multiplyExact(negated, 10), text[i] - '0');
        }
        return negated;
    }

    /** The fraction of {@code nanos} given by the digits after the decimal point, rounded down. */
    private static long fractionOf(long nanos, byte[] text, int from, int to) {
        long part = 0;
        for (int i = to - 1; i >= from; i--) {
            part = (part + (text[i] - '0') * nanos) / 10;
        }
        return part;
    }

    /** The length of a unit in nanoseconds; 0 for an unknown unit. */
    private static long unitNanos(byte[] text, int from, int to) {
        for (int i = 0; i < UNITS.length; i++) {
            if (Arrays.equals(UNITS[i], 0, UNITS[i].length, text, from, to)) {
                return UNIT_NANOS[i];
            }
        }
        return 0;
    }

    private static int digitsEnd(byte[] text, int from, int to) {
        int at = from;
        while (at < to && isDigit(text[at])) {
            at++;
        }
        return at;
    }

    private static int unitEnd(byte[] text, int from, int to) {
        int at = from;
        while (at < to && text[at] != '.' && !isDigit(text[at])) {
            at++;
        }
        return at;
    }

    private static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    private static IllegalArgumentException rejection(String problem, byte[] text, int from, int to) {
        return new IllegalArgumentException("time: " + problem + " duration " + quote(text, from, to));
    }

    private static String quote(byte[] text, int from, int to) {
        return GoQuote.quote(new String(text, from, to - from, UTF_8));
    }
}
