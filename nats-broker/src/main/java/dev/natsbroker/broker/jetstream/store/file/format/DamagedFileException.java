package dev.natsbroker.broker.jetstream.store.file.format;

import java.io.IOException;

/** Thrown when a file's content does not match its checksum. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(String message) {
        super(message);
    }
}
