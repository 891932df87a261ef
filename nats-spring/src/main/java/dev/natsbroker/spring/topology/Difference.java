package dev.natsbroker.spring.topology;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * A field of a stream or consumer that differs from the desired configuration.
 *
 * @param field the server's name for the field
 * @param existing the value on the server
 * @param wanted the desired value
 * @since 0.1.0
 */
public record Difference(String field, String existing, String wanted) implements Serializable {
    private static final Set<String> TIMES =
            Set.of("max_age", "duplicate_window", "subject_delete_marker_ttl", "ack_wait", "inactive_threshold");
    private static final List<String> SIZES = List.of("B", "KB", "MB", "GB", "TB");

    static String describe(List<Difference> differences) {
        return differences.stream().map(Difference::toString).collect(Collectors.joining("; "));
    }

    @Override
    public String toString() {
        return field + " is " + inUnits(existing) + ", expected " + inUnits(wanted);
    }

    /** As in a property; the server counts nanoseconds and bytes. */
    private String inUnits(String value) {
        long number = value.matches("[1-9]\\d{0,17}") ? Long.parseLong(value) : 0;
        if (TIMES.contains(field) && (number > 0 || value.startsWith("PT"))) {
            Duration time = number > 0 ? Duration.ofNanos(number) : Duration.parse(value);
            return DurationFormatterUtils.print(time, DurationFormat.Style.COMPOSITE);
        }
        int unit = Math.min(Long.numberOfTrailingZeros(number) / 10, SIZES.size() - 1);
        return number > 0 && field.matches("max_bytes|max_msg_size")
                ? (number >> (10 * unit)) + SIZES.get(unit)
                : value;
    }
}
