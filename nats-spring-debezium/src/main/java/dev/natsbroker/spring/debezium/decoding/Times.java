package dev.natsbroker.spring.debezium.decoding;

import io.debezium.DebeziumException;
import io.debezium.relational.ValueConverter;
import io.debezium.time.Interval;
import io.debezium.time.IsoTime;
import io.debezium.time.MicroDuration;
import java.sql.SQLException;
import java.time.LocalTime;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.postgresql.util.PGInterval;

/** The times and intervals that Debezium or the driver get wrong without an error. */
final class Times {
    private static final String INFINITY = "infinity";

    /** Debezium's month: a twelfth of 365.25 days. */
    private static final long SECONDS_PER_MONTH = 2_629_800;

    /** Months or days without the name of their unit. */
    private static final Pattern SQL_STANDARD = Pattern.compile("[-+]?\\d+[- ][-+\\d].*");

    private Times() {}

    static ValueConverter corrected(Schema schema, ValueConverter usual) {
        return switch (String.valueOf(schema.name())) {
            case MicroDuration.SCHEMA_NAME ->
                value -> value instanceof Number ? usual.convert(value) : microsOf(value.toString());
            case Interval.SCHEMA_NAME ->
                value -> value.toString().endsWith(INFINITY) ? value.toString() : usual.convert(value);
            // As JDBC has it. Debezium would give the beginning of the day.
            case IsoTime.SCHEMA_NAME -> value -> usual.convert("24:00:00".equals(value) ? LocalTime.MAX : value);
            default -> usual;
        };
    }

    /** Debezium calculates with doubles, and loses microseconds. */
    private static long microsOf(String text) {
        if (text.endsWith(INFINITY)) {
            return text.equals(INFINITY) ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        PGInterval interval = intervalOf(text);
        long minutes = (interval.getDays() * 24L + interval.getHours()) * 60 + interval.getMinutes();
        long seconds = (interval.getYears() * 12L + interval.getMonths()) * SECONDS_PER_MONTH + minutes * 60;
        return Math.addExact(Math.multiplyExact(seconds, 1_000_000), Math.round(interval.getSeconds() * 1e6));
    }

    /** The driver takes what it does not know for zero. */
    static PGInterval intervalOf(String text) {
        if (text.endsWith(INFINITY)) {
            throw new IllegalArgumentException("An infinite interval cannot be given as its parts");
        }
        if (SQL_STANDARD.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "IntervalStyle is sql_standard; set it to postgres for the source's user");
        }
        try {
            return new PGInterval(text);
        } catch (SQLException e) {
            throw new DebeziumException(e);
        }
    }
}
