package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.jetstream.store.file.format.StoreNames;
import java.nio.file.Path;

/**
 * A stored stream that could not be read, and is left as it is.
 *
 * @param account the account, as its directory is named
 * @param name the stream, as its directory is named
 * @param directory its directory
 * @param problem why it cannot be read
 */
public record UnreadableStream(String account, String name, Path directory, String problem) {
    public static UnreadableStream in(Path directory, String problem) {
        Path account =
                directory.getParent() == null ? null : directory.getParent().getParent();
        return new UnreadableStream(account == null ? "" : nameOf(account), nameOf(directory), directory, problem);
    }

    /** The streams in the directory of an account, whose names are not known. */
    static UnreadableStream allOf(Path account, String problem) {
        return new UnreadableStream(nameOf(account), "*", account, problem);
    }

    private static String nameOf(Path folder) {
        return StoreNames.decode(String.valueOf(folder.getFileName()));
    }
}
