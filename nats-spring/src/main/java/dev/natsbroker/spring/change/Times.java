package dev.natsbroker.spring.change;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the dates and times that are numbers, infinite, or beyond the years 0 to 9999. Gives null for what is left to Jackson. */
final class Times {
    /** The milliseconds that stand for infinity in PostgreSQL's driver. Debezium has this number, or a greater one, in any unit. */
    private static final long INFINITY = 9_223_372_036_825_200_000L;

    private static final long MINUS_INFINITY = -9_223_372_036_832_400_000L;

    /** PostgreSQL's dates lie between these. Debezium writes infinity as a time beyond them. */
    private static final Instant EARLIEST = instantOf("-4714-01-01");

    private static final Instant LATEST = instantOf("+5874898-01-01");

    private record Target(Object earliest, Object latest, Function<OffsetDateTime, Object> from) {}

    private static final Target MILLIS =
            new Target(MINUS_INFINITY, INFINITY, time -> time.toInstant().toEpochMilli());
    private static final OffsetTime END_OF_DAY = LocalTime.MAX.atOffset(ZoneOffset.UTC);
    private static final Map<Class<?>, Target> TARGETS = Map.ofEntries(
            Map.entry(Instant.class, new Target(Instant.MIN, Instant.MAX, OffsetDateTime::toInstant)),
            Map.entry(OffsetDateTime.class, new Target(OffsetDateTime.MIN, OffsetDateTime.MAX, time -> time)),
            Map.entry(
                    ZonedDateTime.class,
                    new Target(
                            LocalDateTime.MIN.atZone(ZoneOffset.UTC),
                            LocalDateTime.MAX.atZone(ZoneOffset.UTC),
                            OffsetDateTime::toZonedDateTime)),
            Map.entry(
                    LocalDateTime.class,
                    new Target(LocalDateTime.MIN, LocalDateTime.MAX, OffsetDateTime::toLocalDateTime)),
            Map.entry(LocalDate.class, new Target(LocalDate.MIN, LocalDate.MAX, OffsetDateTime::toLocalDate)));

    private static final Pattern FAR_YEAR = Pattern.compile("[-+]\\d{4,9}-\\d\\d-\\d\\d(T.*Z)?");

    private Times() {}

    static boolean fills(Class<?> type) {
        return TARGETS.containsKey(type)
                || type == LocalTime.class
                || type == OffsetTime.class
                || Date.class.isAssignableFrom(type);
    }

    static @Nullable Object of(String text, Class<?> type) {
        if (type == LocalTime.class || type == OffsetTime.class) {
            return type == OffsetTime.class && text.equals("24:00:00Z") ? END_OF_DAY : null;
        }
        Target target = TARGETS.getOrDefault(type, MILLIS);
        if (text.equals("infinity")) {
            return target.latest();
        }
        if (text.equals("-infinity")) {
            return target.earliest();
        }
        boolean isSigned = text.startsWith("-") || text.startsWith("+");
        return isSigned && FAR_YEAR.matcher(text).matches() ? of(instantOf(text), target) : null;
    }

    static Object of(long amount, ChronoUnit unit, Class<?> type) {
        if (type == LocalTime.class || type == OffsetTime.class) {
            Duration sinceMidnight = Duration.of(amount, unit);
            LocalTime time = sinceMidnight.equals(Duration.ofDays(1))
                    ? LocalTime.MAX
                    : LocalTime.ofNanoOfDay(sinceMidnight.toNanos());
            return type == LocalTime.class ? time : time.atOffset(ZoneOffset.UTC);
        }
        Target target = TARGETS.getOrDefault(type, MILLIS);
        if (amount >= INFINITY || amount <= MINUS_INFINITY) {
            return amount > 0 ? target.latest() : target.earliest();
        }
        return of(Instant.EPOCH.plus(amount, unit), target);
    }

    private static Object of(Instant time, Target target) {
        if (time.isAfter(LATEST)) {
            return target.latest();
        }
        return time.isBefore(EARLIEST) ? target.earliest() : target.from().apply(time.atOffset(ZoneOffset.UTC));
    }

    private static Instant instantOf(String text) {
        return OffsetDateTime.parse(text.endsWith("Z") ? text : text + "T00:00Z")
                .toInstant();
    }
}
