package dev.natsbroker.broker.json;

/** Thrown for invalid JSON. The message matches that of Go's decoder and can be sent to a client. Has no stack trace. */
public final class GoJsonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public GoJsonException(String message) {
        super(message, null, false, false);
    }
}
