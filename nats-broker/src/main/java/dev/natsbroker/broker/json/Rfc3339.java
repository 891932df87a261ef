package dev.natsbroker.broker.json;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Formats times as Go's {@code RFC3339Nano} does in UTC. Every API response has several, and a {@code DateTimeFormatter} is much slower. */
final class Rfc3339 {
    private static final int YEAR_MAX = 9999;
    private static final String TEMPLATE = "0000-00-00T00:00:00.000000000Z";
    private static final int FRACTION_AT = TEMPLATE.indexOf('.');

    private Rfc3339() {}

    static String format(Instant instant) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(instant.getEpochSecond(), instant.getNano(), ZoneOffset.UTC);
        if (time.getYear() < 0 || time.getYear() > YEAR_MAX) {
            return instant.toString(); // RFC 3339 has no such years
        }
        char[] text = TEMPLATE.toCharArray();
        put(time.getYear(), text, 4);
        put(time.getMonthValue(), text, 7);
        put(time.getDayOfMonth(), text, 10);
        put(time.getHour(), text, 13);
        put(time.getMinute(), text, 16);
        put(time.getSecond(), text, FRACTION_AT);
        int end = text.length - 1;
        put(time.getNano(), text, end);
        while (text[end - 1] == '0') {
            end--;
        }
        if (end - 1 == FRACTION_AT) {
            end--;
        }
        text[end] = 'Z';
        return new String(text, 0, end + 1);
    }

    /** Writes the digits of {@code number} so that they end before {@code end}. */
    private static void put(int number, char[] text, int end) {
        int at = end;
        for (int rest = number; rest > 0; rest /= 10) {
            text[--at] = (char) ('0' + rest % 10);
        }
    }
}
