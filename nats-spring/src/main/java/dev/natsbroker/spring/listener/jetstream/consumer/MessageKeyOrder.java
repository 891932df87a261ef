package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders a consumer by the keys of its messages. The order comes from {@code max_ack_pending = 1}, which every server keeps. The metadata only
 * lets a server that knows it deliver different keys in parallel, so a refusal of that is no failure. Immutable; calls block.
 */
public final class MessageKeyOrder {
    private static final Logger log = LoggerFactory.getLogger(MessageKeyOrder.class);
    private static final BrokerMetadata KEYS = BrokerMetadata.PARALLEL_KEYS;
    private static final long KEYS_DEFAULT = 1_000;

    /** Creates a consumer. */
    interface Creation {
        ConsumerInfo create(ConsumerConfiguration configuration) throws IOException, JetStreamApiException;
    }

    private final ListenerConsumer consumer;
    private final String keys;

    /** @param otherwise the number of keys if the settings have no {@code maxAckPending}; null for the default */
    MessageKeyOrder(ListenerConsumer consumer, @Nullable Long otherwise) {
        Integer wanted = consumer.maxAckPending();
        long fallback = otherwise == null ? KEYS_DEFAULT : otherwise;
        this.consumer = consumer;
        this.keys = Long.toString(wanted != null && wanted > 0 ? wanted.longValue() : fallback);
    }

    /** How many messages of all keys a consumer lets be unacknowledged; not positive for no limit. */
    public static long maxAckPendingOf(ConsumerConfiguration configuration) {
        String inForce = KEYS.inForce(configuration.getMetadata());
        return inForce == null ? configuration.getMaxAckPending() : Long.parseLong(inForce);
    }

    /** Creates the consumer, with parallel keys unless the server refuses them, as release 0.4.0 does. */
    ConsumerInfo create(ConsumerConfiguration configuration, Creation creation)
            throws IOException, JetStreamApiException {
        try {
            return creation.create(withKeys(configuration));
        } catch (JetStreamApiException e) {
            logRefusal(e);
            return creation.create(configuration);
        }
    }

    /**
     * Updates the number of keys if the provisioning mode allows it.
     *
     * @throws JetStreamException if the consumer keeps no order
     */
    ConsumerInfo align(JetStreamManagement jetStream, ConsumerInfo existing) throws IOException {
        ConsumerConfiguration configuration = existing.getConsumerConfiguration();
        requireOrder(configuration);
        String configured = KEYS.configured(configuration.getMetadata());
        boolean isOutdated = configured == null || (consumer.maxAckPending() != null && !configured.equals(keys));
        ConsumerInfo info = existing;
        if (isOutdated
                && consumer.provision().mayUpdate()
                && !StarterMetadata.ONE_AT_A_TIME.isIn(configuration.getMetadata())) {
            try {
                info = jetStream.updateConsumer(consumer.stream(), withKeys(configuration));
            } catch (JetStreamApiException e) {
                logRefusal(e);
            }
        }
        if (KEYS.inForce(info.getConsumerConfiguration().getMetadata()) == null) {
            log.warn(
                    "The {} keeps the order of each key by delivering one message at a time. Keys are delivered in parallel only by a"
                            + " server that applies the metadata {}, which provision UPDATE sets, or OVERWRITE after maxAckPending = 1",
                    consumer.describe(),
                    KEYS.key());
        }
        return info;
    }

    void requireOrder(ConsumerConfiguration configuration) {
        if (configuration.getMaxAckPending() != 1 || configuration.getAckPolicy() == AckPolicy.None) {
            throw new JetStreamException(
                    "The " + consumer.describe() + " does not order its messages by key: max_ack_pending is "
                            + configuration.getMaxAckPending() + " and ack_policy is " + configuration.getAckPolicy()
                            + ", but they must be 1 and explicit. Change the consumer, or set the listener's provision to update",
                    0,
                    null);
        }
    }

    private ConsumerConfiguration withKeys(ConsumerConfiguration configuration) {
        return ConsumerConfiguration.builder(configuration)
                .metadata(KEYS.with(configuration.getMetadata(), keys))
                .build();
    }

    private void logRefusal(JetStreamApiException e) {
        log.info(
                "The server did not accept {} with {} = {}: {}", consumer.describe(), KEYS.key(), keys, e.getMessage());
    }
}
