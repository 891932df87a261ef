package dev.natsbroker.spring.session;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when a session attribute cannot be stored.
 *
 * @since 0.2.0
 */
public class SessionAttributeException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public SessionAttributeException(String message, Throwable cause) {
        super(message, cause);
    }
}
