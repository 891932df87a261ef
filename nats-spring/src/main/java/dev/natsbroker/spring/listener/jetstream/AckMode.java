package dev.natsbroker.spring.listener.jetstream;

/**
 * Determines how and when messages are acknowledged.
 *
 * @since 0.1.0
 */
public enum AckMode {
    /** The container acknowledges after the handler returns, without waiting for the server. */
    AUTO,

    /**
     * The container acknowledges after the handler returns and waits for the server's confirmation (double ack), so the message is not
     * redelivered even if the connection fails at that moment. Costs one round trip per message, or per batch of packed messages.
     */
    CONFIRMED,

    /**
     * The container acknowledges several messages together: after a batch handler returns or, for single messages, when none is queued or a
     * batch is full. Messages that await a retry are not included.
     */
    BATCH,

    /** The handler acknowledges through its {@link Ack} argument. Unsettled messages are redelivered after the ack wait. */
    MANUAL,

    /** No acknowledgements: the consumer's ack policy is none, so each message is delivered at most once and there are no retries. */
    NONE
}
