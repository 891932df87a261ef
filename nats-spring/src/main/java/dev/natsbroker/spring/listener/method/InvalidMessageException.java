package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a message cannot be converted to the arguments of a listener method. The method was not invoked, and the same message will fail
 * again. Subclasses indicate the reason. Exceptions of the method itself are never of this type.
 *
 * @since 0.1.0
 */
public class InvalidMessageException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public InvalidMessageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Describes what is wrong with the message for its sender, without the application's class names. */
    public String getReason() {
        Throwable cause = getCause();
        String text = cause == null ? getMessage() : cause.getMessage();
        return text == null ? getClass().getSimpleName() : text;
    }
}
