package dev.natsbroker.broker.jwt;

/** A JWT is invalid. The message is for the log and contains no secrets. No stack trace: this is an expected error, not a fault. */
final class InvalidTokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidTokenException(String message) {
        super(message, null, false, false);
    }
}
