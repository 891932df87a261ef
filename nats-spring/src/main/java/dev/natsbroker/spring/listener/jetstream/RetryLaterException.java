package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a handler for a transient failure that other messages may not have, such as one customer's unavailable server. The message is
 * redelivered without using up an attempt or invoking the error handler. The delay is the listener's retry interval, and doubles with each delivery up
 * to 30 seconds. Also recognized as the cause of another exception. For an outage that affects all messages, set {@code pauseOn} instead.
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
