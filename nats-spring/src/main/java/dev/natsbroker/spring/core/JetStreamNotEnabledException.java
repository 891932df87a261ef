package dev.natsbroker.spring.core;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when JetStream is not enabled on the server or for the connection's account ({@code err_code} 10039 and 10076).
 *
 * @since 0.1.0
 */
public class JetStreamNotEnabledException extends JetStreamException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message, the server's {@code err_code} or 0, and the cause. */
    public JetStreamNotEnabledException(String message, int errorCode, @Nullable Throwable cause) {
        super(message, errorCode, cause);
    }
}
