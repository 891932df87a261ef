package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a listener to send an error reply with a specific code and description (ADR-32). Any other exception results in code 500, and an
 * unreadable message in code 400.
 */
public class ErrorReplyException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final int code;
    private final String description;

    /** Creates an error reply with the given code, e.g. 404, and description. */
    public ErrorReplyException(int code, String description) {
        this(code, description, null);
    }

    /** Creates an error reply with the given code, e.g. 404, description and cause. The cause is not sent to the requester. */
    public ErrorReplyException(int code, String description, @Nullable Throwable cause) {
        super("Error " + code + ": " + description, cause);
        this.code = code;
        this.description = description;
    }

    /** The error code sent to the requester. */
    public int getCode() {
        return code;
    }

    /** The description sent to the requester. */
    public String getDescription() {
        return description;
    }
}
