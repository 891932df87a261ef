package dev.natsbroker.broker.text;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;

/** Durations as Go writes and reads them, e.g. {@code 1m30s}, {@code 700ms} or {@code -1.5h}. */
public final class GoDuration {
    /** No sensible duration is longer. */
    private static final int LENGTH_MAX = 64;

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000 * MICRO;
    private static final long SECOND = 1_000 * MILLI;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    private static final Map<String, Long> NANOS_BY_UNIT =
            Map.of("ns", 1L, "us", MICRO, "µs", MICRO, "μs", MICRO, "ms", MILLI, "s", SECOND, "m", MINUTE, "h", HOUR);
    private static final BigInteger MAX_NANOS = BigInteger.valueOf(Long.MAX_VALUE);

    private final String text;
    private int at;

    private GoDuration(String text) {
        this.text = text;
    }

    /**
     * The duration that {@code text} stands for: decimal numbers with the units ns, us, ms, s, m and h.
     *
     * @throws IllegalArgumentException with Go's text if it is none
     */
    public static Duration parse(String text) {
        return new GoDuration(text).parse();
    }

    /** E.g. {@code 10s}, {@code 1m30s}, {@code 2h0m0s}, {@code 1.5ms}. */
    public static String text(long nanos) {
        if (nanos == 0) {
            return "0s";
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

    private Duration parse() {
        if (text.length() > LENGTH_MAX) {
            throw invalid();
        }
        boolean negative = text.startsWith("-");
        if (negative || text.startsWith("+")) {
            at++;
        }
        if (text.substring(at).equals("0")) {
            return Duration.ZERO;
        }
        if (at == text.length()) {
            throw invalid();
        }
        BigInteger nanos = BigInteger.ZERO;
        while (at < text.length()) {
            nanos = nanos.add(part());
        }
        BigInteger limit = negative ? MAX_NANOS.add(BigInteger.ONE) : MAX_NANOS;
        if (nanos.compareTo(limit) > 0) {
            throw invalid();
        }
        return Duration.ofNanos(negative ? nanos.negate().longValue() : nanos.longValue());
    }

    private BigInteger part() {
        int start = at;
        skipDigits();
        boolean digits = at > start;
        if (at < text.length() && text.charAt(at) == '.') {
            at++;
            int fraction = at;
            skipDigits();
            digits |= at > fraction;
        }
        if (!digits) {
            throw invalid();
        }
        String number = text.substring(start, at);
        int unitStart = at;
        while (at < text.length() && text.charAt(at) != '.' && !isDigit(text.charAt(at))) {
            at++;
        }
        String unit = text.substring(unitStart, at);
        if (unit.isEmpty()) {
            throw new IllegalArgumentException("time: missing unit in duration " + GoQuote.quote(text));
        }
        Long nanos = NANOS_BY_UNIT.get(unit);
        if (nanos == null) {
            throw new IllegalArgumentException(
                    "time: unknown unit " + GoQuote.quote(unit) + " in duration " + GoQuote.quote(text));
        }
        // Not by BigDecimal, whose initialisation costs a start 10 ms.
        int decimals = number.contains(".") ? number.length() - 1 - number.indexOf('.') : 0;
        return new BigInteger(number.replace(".", ""))
                .multiply(BigInteger.valueOf(nanos))
                .divide(BigInteger.TEN.pow(decimals));
    }

    private void skipDigits() {
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private IllegalArgumentException invalid() {
        return new IllegalArgumentException("time: invalid duration " + GoQuote.quote(text));
    }
}
