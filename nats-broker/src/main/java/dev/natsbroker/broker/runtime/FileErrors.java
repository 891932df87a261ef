package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.text.GoFileError;
import java.io.IOException;
import java.nio.file.Path;

/** What went wrong with a file, in the words of nats-server. For programs that were written for version 0.1.0. */
public final class FileErrors {
    private FileErrors() {}

    /** See {@link GoFileError#describe}. */
    public static String describe(String operation, Path file, IOException failure) {
        return GoFileError.describe(operation, file, failure);
    }
}
