package dev.natsbroker.spring.transaction;

import io.nats.client.Message;

/**
 * Sends messages after the commit, e.g. with {@code connection::publish}, or with a JetStream publish that waits until the message is stored.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface MessagePort {
    /**
     * Sends a message.
     *
     * @throws Exception if it could not be sent
     */
    void send(Message message) throws Exception;

    /** Throws an unchecked exception if {@link #send} could never send this message. Called before the commit; accepts all by default. */
    default void check(Message message) {}
}
