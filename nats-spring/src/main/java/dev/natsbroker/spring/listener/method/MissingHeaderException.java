package dev.natsbroker.spring.listener.method;

/**
 * Thrown when a message lacks a header that a listener method requires.
 *
 * @since 0.1.0
 */
public class MissingHeaderException extends InvalidMessageException {
    private static final long serialVersionUID = 1L;

    private final String headerName;

    /** Creates an exception for the missing header {@code headerName}. */
    public MissingHeaderException(String message, String headerName) {
        super(message, null);
        this.headerName = headerName;
    }

    /** Name of the header. */
    public String getHeaderName() {
        return headerName;
    }
}
