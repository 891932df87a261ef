package dev.natsbroker.broker.disk;

import java.io.IOException;

/** Thrown when there is no space for a write. The write may be retried once space is available. */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names what could not be written. */
    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
