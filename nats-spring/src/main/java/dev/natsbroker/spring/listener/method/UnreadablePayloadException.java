package dev.natsbroker.spring.listener.method;

/**
 * Thrown when a payload cannot be converted to the type of a listener method's argument, e.g. because it is empty or not JSON.
 *
 * @since 0.1.0
 */
public class UnreadablePayloadException extends InvalidMessageException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public UnreadablePayloadException(String message, Throwable cause) {
        super(message, cause);
    }
}
