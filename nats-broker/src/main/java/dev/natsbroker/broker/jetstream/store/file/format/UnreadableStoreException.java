package dev.natsbroker.broker.jetstream.store.file.format;

import java.nio.file.Path;

/**
 * Thrown when this version cannot open a stream's directory: it is foreign, written by a newer version, half created, or its description is
 * damaged. Nothing in it was changed. This stream cannot be served; others can.
 */
public final class UnreadableStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean ofAnotherVersion;

    /** Creates the exception from the path, the finding and advice for the operator. */
    public UnreadableStoreException(Path path, String found, String advice) {
        super(path + ": " + found + ". " + advice);
        ofAnotherVersion = false;
    }

    private UnreadableStoreException(String message) {
        super(message);
        ofAnotherVersion = true;
    }

    /**
     * Creates the exception for an intact file that only another version can read.
     *
     * @param what which file it is
     */
    static UnreadableStoreException version(Path path, String what, int found, int known) {
        return new UnreadableStoreException(
                path + ": the " + what + " has format version " + found
                        + ", this server reads version " + known
                        + ". Start the server version that wrote it, or move the stream's directory away. Nothing was changed.");
    }

    /** Whether the files are intact, but have an unknown version. */
    public boolean isOfAnotherVersion() {
        return ofAnotherVersion;
    }
}
