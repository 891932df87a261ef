package dev.natsbroker.broker.runtime;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Checks that a file is writable without leaving a file behind, for configuration tests. */
public final class WritableFile {
    private WritableFile() {}

    /**
     * Checks that {@code file} can be written or created.
     *
     * @throws IOException if the file could neither be written nor created
     */
    public static void require(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file.toString(), null, "is a directory");
        }
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw new NoSuchFileException(file.toString());
        }
        Path touched = folder == null || Files.exists(file) ? file : folder;
        if (!Files.isWritable(touched)) {
            throw new AccessDeniedException(file.toString());
        }
    }
}
