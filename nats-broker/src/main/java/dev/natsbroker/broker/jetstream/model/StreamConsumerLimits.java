package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * Defaults and limits that a stream sets for its consumers.
 *
 * @param inactiveThresholdNanos maximum inactive threshold, 0 for no limit
 * @param maxAckPending maximum unacknowledged messages, 0 for no limit
 */
public record StreamConsumerLimits(
        @OmitEmpty long inactiveThresholdNanos, @OmitEmpty long maxAckPending) {

    /** No limits. */
    public static final StreamConsumerLimits NONE = new StreamConsumerLimits(0, 0);
}
