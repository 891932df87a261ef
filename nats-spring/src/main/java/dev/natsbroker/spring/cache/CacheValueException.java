package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a cache value cannot be serialized or deserialized.
 *
 * @since 0.1.0
 */
public class CacheValueException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public CacheValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
