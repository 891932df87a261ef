package dev.natsbroker.app.remote;

/** A server's flags are wrong, or it cannot be reached. The message is meant for the operator, and may contain URLs with passwords. */
public final class EndpointException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** With the message for the operator. */
    public EndpointException(String message) {
        super(message);
    }
}
