package dev.natsbroker.broker.transport;

import org.jspecify.annotations.Nullable;

/**
 * Thrown for invalid TLS options: an unreadable file, a key that does not match its certificate, an unknown name. The message is one line for
 * the operator, and matches nats-server's where it has one.
 */
public final class TlsSetupException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TlsSetupException(String message) {
        this(message, null);
    }

    TlsSetupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
