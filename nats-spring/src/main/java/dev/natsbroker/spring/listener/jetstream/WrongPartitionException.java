package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.method.InvalidMessageException;

/**
 * The failure of a message whose key belongs to another partition, so that handling it could break the order of that key.
 *
 * @since 0.11.0
 */
public final class WrongPartitionException extends InvalidMessageException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception that says where the message is, and where it belongs. */
    public WrongPartitionException(String message) {
        super(message, null);
    }
}
