package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;

/** Thrown for a file in the journal's directory that this version cannot read. The file is left unchanged. */
public final class JournalFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that says what was found where, and what to do. */
    public JournalFormatException(String message) {
        super(message);
    }
}
