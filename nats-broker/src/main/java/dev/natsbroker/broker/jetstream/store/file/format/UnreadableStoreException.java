package dev.natsbroker.broker.jetstream.store.file.format;

import java.nio.file.Path;

/**
 * A stream's directory is none that this version can open: foreign, written by a newer version, half created, or its description is
 * damaged. Nothing in it was changed. The stream cannot be served; others can.
 */
public final class UnreadableStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean ofAnotherVersion;

    /** With the place, what was found there, and what to do. */
    public UnreadableStoreException(Path path, String found, String advice) {
        super(path + ": " + found + ". " + advice);
        ofAnotherVersion = false;
    }

    private UnreadableStoreException(String message) {
        super(message);
        ofAnotherVersion = true;
    }

    /**
     * An intact file that only another version can read.
     *
     * @param what which file it is
     */
    static UnreadableStoreException version(Path path, String what, int found, int known) {
        return new UnreadableStoreException(
                path + ": the " + what + " has format version " + found
                        + ", this server reads version " + known
                        + ". Start the server version that wrote it, or move the stream's directory away. Nothing was changed.");
    }

    /** Whether everything is intact, but of a version that this code does not know. */
    public boolean isOfAnotherVersion() {
        return ofAnotherVersion;
    }
}
