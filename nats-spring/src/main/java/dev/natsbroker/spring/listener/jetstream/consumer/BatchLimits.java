package dev.natsbroker.spring.listener.jetstream.consumer;

import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the limits of a listener and its consumer from cutting every batch short. */
public record BatchLimits(String listener, int batchSize, boolean isDefaultSize, int prefetch, int concurrency) {
    private static final Logger log = LoggerFactory.getLogger(BatchLimits.class);
    private static final int SERVERS_MAX_ACK_PENDING = 1_000;

    /** The max ack pending that a new consumer needs for a full batch in each thread; null if the server's default suffices. */
    public @Nullable Long maxAckPending() {
        long needed = Math.min(prefetch, (long) batchSize * concurrency);
        return needed > SERVERS_MAX_ACK_PENDING ? needed : null;
    }

    /** Checks the settings of a listener that takes batches. */
    public void check(ListenerConsumer consumer) {
        boolean acknowledged = consumer.ackPolicy() != AckPolicy.None;
        if (!consumer.isPush() || !acknowledged) {
            require("its prefetch", prefetch);
        }
        if (acknowledged && consumer.maxAckPending() != null) {
            require("its maxAckPending", consumer.maxAckPending());
        }
    }

    /** Checks the consumer of a listener that takes batches. */
    public void check(ConsumerInfo consumer) {
        require(
                "max_ack_pending of consumer '" + consumer.getName() + "' of stream '" + consumer.getStreamName() + "'",
                MessageKeyOrder.maxAckPendingOf(consumer.getConsumerConfiguration()));
    }

    /** The default size is no wish of the application, so a lower limit just takes precedence. */
    private void require(String name, long limit) {
        if (limit <= 0 || limit >= batchSize) {
            return;
        }
        if (!isDefaultSize) {
            throw new IllegalArgumentException("Listener '" + listener + "' has batchSize " + batchSize
                    + ", but " + name + " is " + limit + ", so no batch could be full; raise that to at least "
                    + batchSize + ", or lower batchSize");
        }
        log.info("Listener '{}' gets batches of at most {} messages, which is {}", listener, limit, name);
    }
}
