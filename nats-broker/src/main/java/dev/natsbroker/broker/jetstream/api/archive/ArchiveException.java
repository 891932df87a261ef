package dev.natsbroker.broker.jetstream.api.archive;

/** The input is not a valid snapshot. The message is sent to clients. No stack trace: this is an expected error, not a fault. */
public final class ArchiveException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ArchiveException(String message) {
        super(message, null, false, false);
    }
}
