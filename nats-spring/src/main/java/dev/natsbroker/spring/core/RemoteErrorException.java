package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when a responder replies with an error, indicated by the headers {@link NatsHeaders#SERVICE_ERROR} and
 * {@link NatsHeaders#SERVICE_ERROR_CODE} (ADR-32).
 *
 * @since 0.1.0
 */
public class RemoteErrorException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final int code;
    private final String description;

    /** Creates an exception for an error reply from {@code subject}. */
    public RemoteErrorException(String subject, int code, String description) {
        super("Request to '" + subject + "' was answered with error " + code + ": " + description);
        this.code = code;
        this.description = description;
    }

    /** The error code chosen by the responder, e.g. 400 or 500. */
    public int getCode() {
        return code;
    }

    /** The error description, without the subject and the code. */
    public String getDescription() {
        return description;
    }
}
