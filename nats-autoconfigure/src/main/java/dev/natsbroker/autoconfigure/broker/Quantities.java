package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.convert.DurationStyle;

/** Parses durations, sizes and counts in the formats of Spring Boot and {@code nats.conf}. No string is ambiguous between the two. */
final class Quantities {
    private static final Pattern WITH_UNIT = Pattern.compile("(?i)([-+]?\\d+(?:\\.\\d+)?) ?(?:([kmgtpe])(b|i|ib)?|b)?");
    private static final String PREFIXES = "kmgtpe";

    private Quantities() {}

    /** @throws IllegalArgumentException if the string is not a duration */
    static Duration duration(String text) {
        try {
            return DurationStyle.detectAndParse(text.strip());
        } catch (IllegalArgumentException notOfSpring) {
            return GoFormat.parseDuration(text.strip());
        }
    }

    /**
     * Parses a size or a count: {@code 1k} is 1000, and {@code 1kb}, {@code 1ki} and {@code 1kib} are 1024.
     *
     * @throws IllegalArgumentException if the string is neither
     * @throws ArithmeticException if it has a fraction or is too large
     */
    static long number(String text) {
        Matcher parts = WITH_UNIT.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("no number");
        }
        int power = parts.group(2) == null ? 0 : PREFIXES.indexOf(parts.group(2).toLowerCase(Locale.ROOT)) + 1;
        BigDecimal unit =
                BigDecimal.valueOf(parts.group(3) == null ? 1000 : 1024).pow(power);
        return new BigDecimal(parts.group(1)).multiply(unit).longValueExact();
    }
}
