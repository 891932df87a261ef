package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when no response arrived in time. The request may or may not have been processed.
 *
 * @since 0.1.0
 */
public class NatsTimeoutException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public NatsTimeoutException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
