package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.text.GoFileError;
import java.io.IOException;
import java.nio.file.Path;

/** Describes file errors as nats-server does. Retained for code written against version 0.1.0. */
public final class FileErrors {
    private FileErrors() {}

    /** See {@link GoFileError#describe}. */
    public static String describe(String operation, Path file, IOException failure) {
        return GoFileError.describe(operation, file, failure);
    }
}
