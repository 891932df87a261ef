package dev.natsbroker.broker.jetstream.consumer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer has fared since it started on this server.
 *
 * @param withoutClient for how long no client has subscribed, pulled or acknowledged
 * @param withoutAck for how long deliveries have waited without any ack or sign of progress
 * @param growing for how long its backlog has grown; null if it does not
 * @param oldestDeliveries how often the oldest message that awaits its ack was delivered; 0 without one
 * @param drops what the limits of an MQTT session have dropped; null if nothing
 */
public record ConsumerProgress(
        Duration withoutClient,
        Duration withoutAck,
        @Nullable Duration growing,
        int oldestDeliveries,
        Failures failures,
        @Nullable Drops drops) {

    /**
     * The messages that the queue of an MQTT session has dropped.
     *
     * @param limit the one that the last one has exceeded
     */
    public record Drops(long count, String limit, Duration sinceLast) {}

    /**
     * The messages that were terminated or have used all their deliveries, with or without a dead letter.
     *
     * @param inRow how many have failed since the last one succeeded
     * @param recent how many have failed of the last {@code outOf} that ended
     * @param sinceFirst the time since the first of those in a row; null without any
     * @param sinceLast the time since the latest failure; null without any
     */
    public record Failures(
            long inRow,
            int recent,
            int outOf,
            @Nullable Duration sinceFirst,
            @Nullable Duration sinceLast) {}
}
