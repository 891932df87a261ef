package dev.natsbroker.spring.listener.jetstream;

import io.nats.client.Message;

/**
 * Handles single messages from a stream. Called by several threads at a time when the listener's concurrency is above 1.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface JetStreamMessageHandler {
    /**
     * Handles a message. An exception fails the message; see {@link JetStreamErrorHandler}.
     *
     * @param ack for {@link AckMode#MANUAL}; with the other modes the container acknowledges
     */
    void onMessage(Message message, Ack ack) throws Exception;
}
