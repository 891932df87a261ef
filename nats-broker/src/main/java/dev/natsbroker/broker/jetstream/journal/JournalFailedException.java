package dev.natsbroker.broker.jetstream.journal;

/** Thrown when the journal could not write or sync. It accepts no more entries until the broker is restarted. */
public final class JournalFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names the failed operation. */
    public JournalFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
