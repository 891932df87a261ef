package dev.natsbroker.broker.jetstream.takeover.format;

import java.io.IOException;
import java.nio.file.Path;

/** A file of nats-server is damaged. Its content is lost, and the other files can still be read. */
public final class ForeignDamageException extends IOException {
    private static final long serialVersionUID = 1L;

    ForeignDamageException(Path file, String problem) {
        super(file + " " + problem);
    }
}
