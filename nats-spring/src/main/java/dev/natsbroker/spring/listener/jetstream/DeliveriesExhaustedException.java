package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;

/**
 * The cause of a dead letter for a message that reached its consumer's max deliver without being acknowledged, if the listener publishes it. A
 * dead letter that the server stores has the cause {@code max_deliver}.
 *
 * @since 0.1.0
 */
public class DeliveriesExhaustedException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public DeliveriesExhaustedException(String message) {
        super(message);
    }
}
