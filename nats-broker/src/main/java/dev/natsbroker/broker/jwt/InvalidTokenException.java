package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import org.jspecify.annotations.Nullable;

/** A JWT is invalid. The message is for the log and contains no secrets. No stack trace: this is an expected error, not a fault. */
final class InvalidTokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final AuthResult.@Nullable Rejection rejection;

    InvalidTokenException(String message) {
        this(message, null);
    }

    /** @param rejection who is to blame, unless it is whoever has sent the JWT */
    InvalidTokenException(String message, AuthResult.@Nullable Rejection rejection) {
        super(message, null, false, false);
        this.rejection = rejection;
    }

    AuthResult.Rejection rejectionOr(AuthResult.Rejection ofSender) {
        return rejection == null ? ofSender : rejection;
    }
}
