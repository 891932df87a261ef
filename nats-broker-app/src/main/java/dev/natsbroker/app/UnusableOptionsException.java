package dev.natsbroker.app;

import org.jspecify.annotations.Nullable;

/** Thrown when the options cannot be read or contradict each other. The message is suitable for an operator. */
final class UnusableOptionsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnusableOptionsException(String message) {
        this(message, null);
    }

    UnusableOptionsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
