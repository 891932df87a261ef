package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a listener to send an error reply with a specific code and description (ADR-32). Any other exception results in code 500 without its message, and an
 * unreadable message in code 400.
 *
 * @since 0.1.0
 */
public class ErrorReplyException extends NatsException {
    private static final long serialVersionUID = 1L;
    private static final int BAD_REQUEST = 400;
    private static final int INTERNAL_ERROR = 500;
    private static final int TIMED_OUT = 504;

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

    /**
     * The error reply for any failure of a listener.
     *
     * @param includeMessage whether to reveal the message of an unexpected exception, which may name hosts, SQL or other people's data
     */
    public static ErrorReplyException of(Throwable failure, boolean includeMessage) {
        if (failure instanceof ErrorReplyException reply) {
            return reply;
        }
        if (failure instanceof InvalidMessageException invalid) {
            return new ErrorReplyException(BAD_REQUEST, textOr(invalid.getReason(), "Bad request"), failure);
        }
        String message =
                includeMessage ? textOr(failure.getMessage(), failure.getClass().getSimpleName()) : null;
        return failure instanceof ListenerTimeoutException
                ? new ErrorReplyException(TIMED_OUT, textOr(message, "Timed out"), failure)
                : new ErrorReplyException(INTERNAL_ERROR, textOr(message, "Internal error"), failure);
    }

    private static String textOr(@Nullable String text, String otherwise) {
        return text == null || text.isBlank() ? otherwise : text;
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
