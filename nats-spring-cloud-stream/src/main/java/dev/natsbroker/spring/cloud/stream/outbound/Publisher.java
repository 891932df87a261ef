package dev.natsbroker.spring.cloud.stream.outbound;

import io.nats.client.impl.Headers;
import org.springframework.messaging.Message;

/**
 * Publishes a message as its binding specifies. Thread-safe.
 *
 * @param <S> the template's builder
 */
interface Publisher<S> {
    /**
     * Builds a message and runs the send interceptors.
     *
     * @param message the source of the payload and headers
     */
    S prepare(String subject, Headers headers, Message<?> message);

    /** Publishes a prepared message; is called again for each retry. */
    void publish(S prepared, String subject, Message<?> message);
}
