package dev.natsbroker.broker.jetstream.consumer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a consumer has fared since it started on this server.
 *
 * @param withoutClient for how long no client has subscribed, pulled or acknowledged
 * @param withoutAck for how long deliveries have waited without any ack or sign of progress
 * @param stalled for how long messages have waited while none has succeeded or failed for good
 * @param growing for how long its backlog has grown; null if it does not
 * @param oldestDeliveries how often the oldest message that awaits its ack, and no retry, was delivered; 0 without one
 * @param exhausted how many messages have used all their deliveries, and are still in the stream
 * @param drops what the limits of an MQTT session have dropped; null if nothing
 * @param withholding for how long it has stood because its readers are denied its messages; null if it does not
 */
public record ConsumerProgress(
        Duration withoutClient,
        Duration withoutAck,
        Duration stalled,
        @Nullable Duration growing,
        int oldestDeliveries,
        int exhausted,
        Retries retries,
        Runs runs,
        Failures failures,
        @Nullable Drops drops,
        @Nullable Duration withholding) {

    /**
     * The retries that clients have asked for by a NAK with a delay.
     *
     * @param waiting how many messages wait for the end of their delay
     * @param sinceLastDue the time since a delay last ended; null if none has
     * @param failed how many redeliveries were given back, with or without a delay, since the consumer has stalled
     * @param mostDelivered null if no unacknowledged message was redelivered
     */
    public record Retries(
            int waiting,
            @Nullable Duration sinceLastDue,
            long failed,
            @Nullable MostDelivered mostDelivered) {}

    /** The unacknowledged message with the most deliveries, also if it waits for a retry; among equals, the oldest. */
    public record MostDelivered(long sequence, int deliveries) {}

    /**
     * How its clients come and go. A run lasts until no client is seen for half a minute.
     *
     * @param last the length of the current or last run; null if there was none
     * @param hasDrained whether all messages were delivered at some time in that run
     * @param pause the longest pause between runs, if these are shorter than their pauses, as those of a batch job are; otherwise null
     */
    public record Runs(
            @Nullable Duration last,
            boolean hasDrained,
            @Nullable Duration pause) {}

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
