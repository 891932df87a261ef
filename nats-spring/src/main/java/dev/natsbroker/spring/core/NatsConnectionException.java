package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.support.Secrets;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when there is no connection to a server, or the connection was lost before the operation completed.
 *
 * @since 0.1.0
 */
public class NatsConnectionException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause, removing URL credentials from both. */
    public NatsConnectionException(String message, @Nullable Throwable cause) {
        super(Secrets.hide(message), cause == null ? null : Secrets.hideIn(cause));
    }
}
