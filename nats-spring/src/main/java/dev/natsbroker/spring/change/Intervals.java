package dev.natsbroker.spring.change;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Period;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads an interval as a {@link Duration} or a {@link Period}. Gives null for what is left to Jackson. */
final class Intervals {
    /** Debezium's month: a twelfth of 365.25 days. Sixteen of them are whole days. */
    private static final Duration MONTH = Duration.ofSeconds(2_629_800);

    private static final Pattern PARTS = Pattern.compile("(P-?\\d+Y-?\\d+M-?\\d+D)(T.+)");

    private Intervals() {}

    static boolean fills(Class<?> type) {
        return type == Duration.class || type == Period.class;
    }

    static Object of(long amount, ChronoUnit unit, Class<?> type) {
        if (amount == Long.MAX_VALUE || amount == Long.MIN_VALUE) {
            return infinite(Long.signum(amount), type);
        }
        Duration length = Duration.of(amount, unit);
        return type == Duration.class ? length : periodOf(length.abs()).multipliedBy(Long.signum(amount));
    }

    static @Nullable Object of(String text, Class<?> type) {
        if (text.equals("infinity") || text.equals("-infinity")) {
            return infinite(text.startsWith("-") ? -1 : 1, type);
        }
        Matcher parts = PARTS.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        Period period = Period.parse(parts.group(1));
        Duration time = Duration.parse("P" + parts.group(2));
        if (type == Duration.class) {
            return MONTH.multipliedBy(period.toTotalMonths())
                    .plusDays(period.getDays())
                    .plus(time);
        }
        if (!isWholeDays(time)) {
            throw noPeriod();
        }
        return period.plusDays(time.toDays());
    }

    private static Object infinite(int sign, Class<?> type) {
        return type == Duration.class
                ? Duration.of(sign * Long.MAX_VALUE, ChronoUnit.MICROS)
                : Period.ofYears(sign * Integer.MAX_VALUE);
    }

    /** The part of a day that is left over tells the months. From 16 months on there are several answers, of which only months or only days are the likeliest. */
    private static Period periodOf(Duration length) {
        int most = (int) length.dividedBy(MONTH);
        if (isWholeDays(length) && !MONTH.multipliedBy(most).equals(length)) {
            return Period.ofDays((int) length.toDays());
        }
        for (int months = most; months >= Math.max(0, most - 15); months--) {
            Duration days = length.minus(MONTH.multipliedBy(months));
            if (isWholeDays(days)) {
                return Period.of(0, months, (int) days.toDays()).normalized();
            }
        }
        throw noPeriod();
    }

    private static boolean isWholeDays(Duration length) {
        return length.truncatedTo(ChronoUnit.DAYS).equals(length);
    }

    private static DateTimeException noPeriod() {
        return new DateTimeException("a Period has only whole days; declare a Duration");
    }
}
