package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.MissCount;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * The messages that a consumer has missed for one cause. Immutable.
 *
 * @param cause the {@linkplain dev.natsbroker.broker.jetstream.model.MissCause#label label} of the cause
 * @param first when it missed the first one
 * @param last when it missed the last one
 */
public record MissedMessages(String cause, long count, Instant first, Instant last) {

    /** Shows the counts that are not zero. */
    public static List<MissedMessages> of(Collection<MissCount> counts) {
        return counts.stream()
                .filter(missed -> missed.count() > 0)
                .map(missed -> new MissedMessages(
                        missed.cause().label(),
                        missed.count(),
                        Instant.EPOCH.plusNanos(missed.firstNanos()),
                        Instant.EPOCH.plusNanos(missed.lastNanos())))
                .toList();
    }

    /** The number of messages of all causes. */
    public static long totalOf(List<MissedMessages> all) {
        return all.stream().mapToLong(MissedMessages::count).sum();
    }
}
