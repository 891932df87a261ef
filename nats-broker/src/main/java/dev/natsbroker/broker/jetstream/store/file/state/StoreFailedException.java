package dev.natsbroker.broker.jetstream.store.file.state;

/**
 * Thrown when a write or sync of the store failed for a reason other than a full disk. Nothing more is written until the store is recovered;
 * intact data can still be read.
 */
public final class StoreFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names the failed operation. */
    public StoreFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
