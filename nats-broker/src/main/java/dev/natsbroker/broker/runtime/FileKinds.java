package dev.natsbroker.broker.runtime;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tells the files that can be read again from those that cannot. */
public final class FileKinds {
    private FileKinds() {}

    /** Whether a second read would block or find nothing, as with {@code <(command)} of a shell. */
    public static boolean isPipe(Path file) {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }
}
