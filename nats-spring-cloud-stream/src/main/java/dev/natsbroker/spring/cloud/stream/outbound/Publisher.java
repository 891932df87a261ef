package dev.natsbroker.spring.cloud.stream.outbound;

import io.nats.client.impl.Headers;
import org.springframework.messaging.Message;

/** Publishes a message as its binding specifies. Thread-safe. */
@FunctionalInterface
interface Publisher {
    /**
     * Publishes a message.
     *
     * @param message the source of the payload and headers
     */
    void publish(String subject, Headers headers, Message<?> message);
}
