package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.JsonName;
import java.time.Instant;

/**
 * A consumer was paused or resumed.
 *
 * @param stream its stream
 * @param consumer the consumer
 * @param paused whether it is paused now
 * @param until the end of the pause; Go's zero time if the consumer was resumed
 */
public record ConsumerPaused(
        String stream,
        String consumer,
        boolean paused,
        @JsonName("pause_until") Instant until) implements Advisory {
    @Override
    public String subject() {
        return PREFIX + "CONSUMER.PAUSE." + stream + '.' + consumer;
    }

    @Override
    public String type() {
        return TYPE_PREFIX + "consumer_pause";
    }
}
