package dev.natsbroker.broker.monitoring.refusals;

import dev.natsbroker.broker.refusal.Refusal;
import java.time.Duration;
import java.time.Instant;

/**
 * The refusals of the last {@link #PERIOD} that have the same cause, account, stream, consumer and party.
 *
 * @param last the latest of them; without the names for which there was no room
 */
public record RecentRefusals(Refusal last, long count, Instant firstAt, Instant lastAt, Streak streak) {
    public static final Duration PERIOD = Duration.ofMinutes(15);

    /**
     * The latest refusals that have followed each other, up to now, without a {@link #PAUSE}.
     *
     * @param seconds in how many seconds there was one
     */
    public record Streak(long count, long seconds) {
        public static final Duration PAUSE = Duration.ofMinutes(1);

        static final Streak NONE = new Streak(0, 0);
    }
}
