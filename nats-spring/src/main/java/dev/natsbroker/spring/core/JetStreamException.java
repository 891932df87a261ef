package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when JetStream rejects a request or is unavailable.
 *
 * @since 0.1.0
 */
public class JetStreamException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final int errorCode;

    /** Creates an exception with the server's {@code err_code}, 0 if there is none. */
    public JetStreamException(String message, int errorCode, @Nullable Throwable cause) {
        super(message, cause);
        this.errorCode = errorCode;
    }

    /** The server's {@code err_code}, e.g. 10071 for a wrong last sequence; 0 if the server sent none. */
    public int getErrorCode() {
        return errorCode;
    }
}
