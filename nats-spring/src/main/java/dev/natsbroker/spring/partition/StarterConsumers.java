package dev.natsbroker.spring.partition;

import io.nats.client.api.ConsumerConfiguration;
import java.time.Duration;

/**
 * Recognizes the consumers of listeners, also those of earlier releases. The server does the same for its findings, so these signs never change.
 */
public final class StarterConsumers {
    /** The {@code max_expires} of an ordered listener, whose consumer has no metadata. The ordered consumers of client libraries do not set it. */
    public static final Duration ORDERED_EXPIRES_MAX = Duration.ofSeconds(6);

    private StarterConsumers() {}

    public static boolean isOfListener(ConsumerConfiguration consumer) {
        return consumer.getMetadata().keySet().stream().anyMatch(key -> key.startsWith("spring."))
                || (consumer.getDurable() == null && ORDERED_EXPIRES_MAX.equals(consumer.getMaxExpires()));
    }
}
