package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the server reports that the subject of a request has no subscribers (ADR-22).
 *
 * @since 0.1.0
 */
public class NoRespondersException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public NoRespondersException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
