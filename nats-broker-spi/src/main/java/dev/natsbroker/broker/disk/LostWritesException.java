package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A force has failed: what was written since the last one must be taken for lost, whatever a second try says. Network file systems, and some
 * with quotas, tell of a lack of space only here. That is no {@link DiskFullException}: a write that found no space has not happened, but nobody
 * knows which of these have. A caller that can write all of it again, into a new file, may go on as on a full disk.
 */
public final class LostWritesException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean lackOfSpace;

    private LostWritesException(String message, boolean lackOfSpace, IOException cause) {
        super(message, cause);
        this.lackOfSpace = lackOfSpace;
    }

    /** {@code cause}, from a force at {@code path}, with what an operator can do about it. */
    public static LostWritesException of(Path path, IOException cause, boolean isLackOfSpace) {
        String reason = " (" + cause.getMessage() + ")";
        return new LostWritesException(
                isLackOfSpace
                        ? "there was no space for all that was written to " + path + reason
                                + ", which the file system tells only now: free space or raise the quota, then restart the server"
                        : path + " could not be synced" + reason
                                + ": check the device, and if it is a network file system its connection, space and quota, then"
                                + " restart the server",
                isLackOfSpace,
                cause);
    }

    /** Whether there was no space; else the device may be broken. */
    public boolean isLackOfSpace() {
        return lackOfSpace;
    }

    /** Without the name of the class: operators read it. */
    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
