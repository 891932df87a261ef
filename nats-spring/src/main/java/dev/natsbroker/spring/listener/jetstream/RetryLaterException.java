package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a handler for a transient failure unrelated to the message, such as an unavailable server. The message is redelivered after the
 * listener's retry interval, without using up an attempt or invoking the error handler. Also recognized as the cause of another exception.
 *
 * @since 0.3.0
 */
public class RetryLaterException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message describes what is unavailable. */
    public RetryLaterException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
