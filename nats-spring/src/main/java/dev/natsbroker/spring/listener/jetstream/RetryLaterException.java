package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * A handler could not do its work for a reason that does not lie in the message, such as a server that is away. The message is delivered again after
 * the listener's retry interval; that uses up no attempt, and no error handler is asked. Also counts as the cause of another exception.
 */
public class RetryLaterException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** An exception that says what is unavailable. */
    public RetryLaterException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
