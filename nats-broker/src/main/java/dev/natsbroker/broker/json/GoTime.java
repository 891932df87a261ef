package dev.natsbroker.broker.json;

import dev.natsbroker.broker.text.GoQuote;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;

/** RFC 3339 timestamps, with the error messages of Go's parser. */
public final class GoTime {
    /** Go's zero time, 0001-01-01T00:00:00Z: "not set" wherever a time is always shown. */
    public static final Instant ZERO = LocalDate.of(1, 1, 1).atStartOfDay().toInstant(ZoneOffset.UTC);

    private static final Instant FIRST = LocalDate.of(0, 1, 1).atStartOfDay().toInstant(ZoneOffset.UTC);
    private static final Instant LAST =
            LocalDate.of(9999, 12, 31).atTime(LocalTime.MAX).toInstant(ZoneOffset.UTC);
    private static final String EXAMPLE = "2026-01-31T23:59:00Z";
    private static final int NANO_DIGITS = 9;
    private static final int HOUR_MAX = 23;
    private static final int SIXTY = 60;

    private final String text;
    private int at;

    private GoTime(String text) {
        this.text = text;
    }

    /** A time in nanoseconds since 1970; 0 is {@link #ZERO}. */
    public static Instant ofEpochNanos(long nanos) {
        return nanos == 0 ? ZERO : Instant.ofEpochSecond(0, nanos);
    }

    /**
     * Parses a timestamp. One that its offset moves out of the years 0 to 9999 becomes the nearest within them: times are stored in UTC,
     * and RFC 3339 has no other years.
     *
     * @throws GoJsonException if it is invalid
     */
    public static Instant parse(String text) {
        Instant time = new GoTime(text).parse();
        if (time.isBefore(FIRST)) {
            return FIRST;
        }
        return time.isAfter(LAST) ? LAST : time;
    }

    private Instant parse() {
        int year = year();
        expect('-');
        int month = digits(2);
        inRange(month >= 1 && month <= 12, "month");
        expect('-');
        int day = digits(2);
        expect('T');
        int hour = hour();
        inRange(hour <= HOUR_MAX, "hour");
        expect(':');
        int minute = digits(2);
        inRange(minute < SIXTY, "minute");
        expect(':');
        int second = digits(2);
        inRange(second < SIXTY, "second");
        int nano = fraction();
        int offsetSeconds = offset();
        if (at < text.length()) {
            throw new GoJsonException("parsing time " + quoted() + ": extra text: " + GoQuote.quote(rest()));
        }
        return LocalTime.of(hour, minute, second, nano)
                .atDate(date(year, month, day))
                .toInstant(ZoneOffset.UTC)
                .minusSeconds(offsetSeconds);
    }

    /** Releases up to 0.6.0 have stored the two years with a sign. */
    private int year() {
        if (text.startsWith("+10000") || text.startsWith("-0001")) {
            return text.charAt(at++) == '+' ? digits(5) : -digits(4);
        }
        return digits(4);
    }

    /** Go also accepts a one-digit hour. */
    private int hour() {
        boolean isShort = at + 1 < text.length() && isDigit(text.charAt(at)) && text.charAt(at + 1) == ':';
        return digits(isShort ? 1 : 2);
    }

    private LocalDate date(int year, int month, int day) {
        try {
            return LocalDate.of(year, month, day);
        } catch (DateTimeException e) {
            throw outOfRange("day");
        }
    }

    private int fraction() {
        boolean hasDigit = at + 1 < text.length() && isDigit(text.charAt(at + 1));
        if (!hasDigit || text.charAt(at) != '.' && text.charAt(at) != ',') {
            return 0;
        }
        int nano = 0;
        int count = 0;
        for (at++; at < text.length() && isDigit(text.charAt(at)); at++) {
            if (count++ < NANO_DIGITS) {
                nano = nano * 10 + text.charAt(at) - '0';
            }
        }
        for (; count < NANO_DIGITS; count++) {
            nano *= 10;
        }
        return nano;
    }

    private int offset() {
        if (at < text.length() && text.charAt(at) == 'Z') {
            at++;
            return 0;
        }
        if (!text.substring(at).matches("(?s)[+-]\\d\\d:\\d\\d.*")) {
            throw cannotParse();
        }
        int sign = text.charAt(at++) == '-' ? -1 : 1;
        int hours = digits(2);
        at++;
        int minutes = digits(2);
        inRange(hours <= HOUR_MAX + 1, "time zone offset hour");
        inRange(minutes <= SIXTY, "time zone offset minute");
        return sign * (hours * SIXTY + minutes) * SIXTY;
    }

    private int digits(int count) {
        int value = 0;
        for (int i = 0; i < count; i++) {
            if (at + i >= text.length() || !isDigit(text.charAt(at + i))) {
                throw cannotParse();
            }
            value = value * 10 + text.charAt(at + i) - '0';
        }
        at += count;
        return value;
    }

    private void expect(char separator) {
        if (at >= text.length() || text.charAt(at) != separator) {
            throw cannotParse();
        }
        at++;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private void inRange(boolean isInRange, String what) {
        if (!isInRange) {
            throw outOfRange(what);
        }
    }

    private GoJsonException outOfRange(String what) {
        return new GoJsonException("parsing time " + quoted() + ": " + what + " out of range");
    }

    private GoJsonException cannotParse() {
        return new GoJsonException("parsing time " + quoted() + ": expected RFC 3339, such as " + EXAMPLE);
    }

    private String quoted() {
        return GoQuote.quote(text);
    }

    private String rest() {
        return text.substring(at);
    }
}
