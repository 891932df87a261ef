package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.DiskFullException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/** Explains to the operator how to fix a store that cannot be used. */
public final class StoreProblems {
    private StoreProblems() {}

    /** Returns the failure with a message that says what is wrong, where, and what to do; unchanged if it already does. */
    public static IOException explain(IOException cause, Path root) {
        if (cause instanceof DiskFullException full) {
            return problem(
                    root,
                    full.isDeviceFull()
                            ? "the disk is full (" + cause.getMessage() + ")"
                            : String.valueOf(cause.getMessage()),
                    "free some space, a few megabytes are enough, and start again; nothing is lost",
                    cause);
        }
        return cause instanceof FileSystemException failure ? explain(failure, root) : cause;
    }

    /** Containers often run under a user id without a name, for which the JDK has a question mark. */
    private static String userName() {
        String name = System.getProperty("user.name", "?");
        if (!name.equals("?")) {
            return name;
        }
        try {
            return "with the id " + Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException | UnsupportedOperationException e) {
            return "who runs the server";
        }
    }

    private static IOException explain(FileSystemException cause, Path root) {
        String file = cause.getFile() == null ? root.toString() : cause.getFile();
        String reason = String.valueOf(cause.getReason());
        if (cause instanceof FileAlreadyExistsException
                || cause instanceof NotDirectoryException
                || reason.contains("Not a directory")
                || isAtOrBelowFile(root)) {
            return new IOException(
                    "Can't start JetStream: storage directory is not a directory: " + file
                            + " cannot be created, because a file is in place of a directory: move that file away,"
                            + " or choose another store_dir",
                    cause);
        }
        if (cause instanceof AccessDeniedException) {
            return problem(
                    root,
                    "no permission to use " + file,
                    "let the user " + userName() + " read and write there, or choose another store_dir",
                    cause);
        }
        if (reason.contains("Read-only file system")) {
            return problem(
                    root,
                    file + " is on a read-only file system",
                    "mount it writable, or choose another store_dir",
                    cause);
        }
        return problem(root, cause.toString(), "fix that, or choose another store_dir", cause);
    }

    /** Windows reports that as a missing file. */
    private static boolean isAtOrBelowFile(Path root) {
        Path parent = root.getParent();
        return Files.isRegularFile(root) || (parent != null && isAtOrBelowFile(parent));
    }

    private static IOException problem(Path root, String what, String advice, IOException cause) {
        return new IOException("JetStream cannot use its store " + root + ": " + what + ": " + advice, cause);
    }
}
