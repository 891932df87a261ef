package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;

/** The source cannot go on at its saved position without losing changes. */
final class LostPositionException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final boolean isFinal;

    LostPositionException(String message) {
        this(message, true);
    }

    LostPositionException(String message, boolean isFinal) {
        super(message);
        this.isFinal = isFinal;
    }

    /** Whether the position is wrong for good, although a later look at the database might not show that any more. */
    boolean isFinal() {
        return isFinal;
    }
}
