package dev.natsbroker.broker.monitoring;

/** An invalid query parameter. The message is the body of the response with status 400. */
public final class BadQueryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BadQueryException(String message) {
        super(message);
    }
}
