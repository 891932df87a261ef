package dev.natsbroker.broker.jetstream.takeover.format;

import java.io.IOException;
import java.nio.file.Path;

/** nats-server's files cannot be taken over until the operator acts. The message says how. */
public final class TakeoverException extends IOException {
    private static final long serialVersionUID = 1L;

    public TakeoverException(String message) {
        super(message);
    }

    static TakeoverException unknownVersion(Path file, String version) {
        return new TakeoverException(
                file + " has " + version + ", but this server reads the files of nats-server 2.9 to 2.15:"
                        + " upgrade it, or move this directory out of the store and copy the stream with 'nats-server migrate'");
    }
}
