package dev.natsbroker.spring.support.converter;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a value cannot be converted to a payload, or a payload to the target type.
 *
 * @since 0.1.0
 */
public class PayloadConversionException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public PayloadConversionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
