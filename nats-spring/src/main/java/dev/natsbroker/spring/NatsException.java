package dev.natsbroker.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedRuntimeException;

/**
 * Base class of all exceptions thrown by this library. The message states what failed, the offending value, and how to fix it.
 *
 * @since 0.1.0
 */
public class NatsException extends NestedRuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public NatsException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public NatsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
