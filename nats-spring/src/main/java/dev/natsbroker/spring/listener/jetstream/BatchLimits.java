package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.jetstream.consumer.MessageKeyOrder;
import io.nats.client.api.ConsumerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the limits of a listener and its consumer from cutting every batch short. */
final class BatchLimits {
    private static final Logger log = LoggerFactory.getLogger(BatchLimits.class);
    private static final int SERVERS_MAX_ACK_PENDING = 1_000;

    private BatchLimits() {}

    /** The max ack pending that a new consumer needs for a full batch in each thread; null if the server's default suffices. */
    static @Nullable Long maxAckPendingFor(ListenerSettings settings) {
        long needed = Math.min(settings.prefetch(), (long) settings.batchSize() * settings.concurrency());
        return needed > SERVERS_MAX_ACK_PENDING ? needed : null;
    }

    /** Checks the settings of a listener that takes batches. */
    static void check(ConsumerSettings consumer, ListenerSettings settings) {
        boolean acknowledged = JetStreamConsumption.isAcknowledged(consumer, settings);
        if (consumer.mode() != DeliveryMode.PUSH || !acknowledged) {
            require(settings, "its prefetch", settings.prefetch());
        }
        if (acknowledged && consumer.maxAckPending() != null) {
            require(settings, "its maxAckPending", consumer.maxAckPending());
        }
    }

    /** Checks the consumer of a listener that takes batches. */
    static void check(ConsumerInfo consumer, ListenerSettings settings) {
        require(
                settings,
                "max_ack_pending of consumer '" + consumer.getName() + "' of stream '" + consumer.getStreamName() + "'",
                MessageKeyOrder.maxAckPendingOf(consumer.getConsumerConfiguration()));
    }

    /** The default size is no wish of the application, so a lower limit just takes precedence. */
    private static void require(ListenerSettings settings, String name, long limit) {
        if (limit <= 0 || limit >= settings.batchSize()) {
            return;
        }
        if (settings.batchSize() != ListenerSettings.DEFAULT_BATCH_SIZE) {
            throw new IllegalArgumentException("Listener '" + settings.id() + "' has batchSize " + settings.batchSize()
                    + ", but " + name + " is " + limit + ", so no batch could be full; raise that to at least "
                    + settings.batchSize() + ", or lower batchSize");
        }
        log.info("Listener '{}' gets batches of at most {} messages, which is {}", settings.id(), limit, name);
    }
}
