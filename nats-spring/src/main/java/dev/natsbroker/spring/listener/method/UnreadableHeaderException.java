package dev.natsbroker.spring.listener.method;

/**
 * Thrown when a header or subject token cannot be converted to the type of a listener method's argument.
 *
 * @since 0.1.0
 */
public class UnreadableHeaderException extends InvalidMessageException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and cause. */
    public UnreadableHeaderException(String message, Throwable cause) {
        super(message, cause);
    }
}
