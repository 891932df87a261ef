package dev.natsbroker.broker.jetstream.store;

import org.jspecify.annotations.Nullable;

/** Thrown when the disk is full. Nothing was stored, reads still work, and a retry may succeed. */
public final class StoreFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names what could not be written. */
    public StoreFullException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
