package dev.natsbroker.broker.jetstream.store.file.format;

import java.io.IOException;

/** A file's content does not fit its checksum. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(String message) {
        super(message);
    }
}
