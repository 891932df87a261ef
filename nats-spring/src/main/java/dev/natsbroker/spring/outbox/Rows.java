package dev.natsbroker.spring.outbox;

import java.time.Duration;

/**
 * Number and age of some rows.
 *
 * @param count their number
 * @param oldest time since the oldest was written, by the database's clock; zero if there is none
 * @since 0.4.0
 */
public record Rows(long count, Duration oldest) {
    static Rows of(long count, long oldestMillis) {
        return new Rows(count, Duration.ofMillis(Math.max(0, oldestMillis)));
    }

    Rows plus(Rows other) {
        return new Rows(count + other.count, oldest.compareTo(other.oldest) >= 0 ? oldest : other.oldest);
    }
}
