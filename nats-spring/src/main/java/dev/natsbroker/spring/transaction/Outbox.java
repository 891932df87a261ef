package dev.natsbroker.spring.transaction;

import io.nats.client.Message;

/**
 * Keeps the messages of a transaction, and publishes them if it commits. Thread-safe.
 *
 * @since 0.4.0
 */
public interface Outbox {
    /**
     * Adds a message to the transaction of the calling thread, if there is one. The messages of one key are published in order.
     *
     * @throws RuntimeException if the message can never be sent, or cannot be kept
     */
    void add(String key, Message message);
}
