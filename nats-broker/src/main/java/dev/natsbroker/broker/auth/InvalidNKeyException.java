package dev.natsbroker.broker.auth;

import java.io.Serial;

/** Thrown if a string is not a valid NKey of the expected type. */
public final class InvalidNKeyException extends IllegalArgumentException {
    @Serial
    private static final long serialVersionUID = 1;

    InvalidNKeyException(String message) {
        super(message);
    }
}
