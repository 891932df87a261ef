package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when no connection is available because the application is stopping or has stopped.
 *
 * @since 0.2.0
 */
public class ConnectionStoppedException extends NatsConnectionException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public ConnectionStoppedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
