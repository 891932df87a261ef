package dev.natsbroker.broker.jetstream.model;

/** Rejects a request with an API error. Has no stack trace, because it is a response, not a fault. */
public class JetStreamException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient ApiError error;

    public JetStreamException(ApiError error) {
        super(error.toString(), null, false, false);
        this.error = error;
    }

    public ApiError error() {
        return error;
    }
}
