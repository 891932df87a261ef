package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;

/**
 * Orders a consumer by the keys of its messages. The order comes from {@code max_ack_pending = 1}, which every server keeps. The metadata only
 * lets a server that knows it deliver different keys in parallel, so a refusal of that is no failure.
 */
public final class MessageKeyOrder {
    private MessageKeyOrder() {}

    /** How many messages of all keys a consumer lets be unacknowledged; not positive for no limit. */
    public static long maxAckPendingOf(ConsumerConfiguration configuration) {
        String inForce = BrokerMetadata.PARALLEL_KEYS.inForce(configuration.getMetadata());
        return inForce == null ? configuration.getMaxAckPending() : Long.parseLong(inForce);
    }

    static void requireOrder(ListenerConsumer consumer, ConsumerConfiguration configuration) {
        if (configuration.getMaxAckPending() != 1 || configuration.getAckPolicy() == AckPolicy.None) {
            throw new JetStreamException(
                    "The " + consumer.describe() + " does not order its messages by key: max_ack_pending is "
                            + configuration.getMaxAckPending() + " and ack_policy is " + configuration.getAckPolicy()
                            + ", but they must be 1 and explicit. Change the consumer, or set the listener's provision to update",
                    0,
                    null);
        }
    }
}
