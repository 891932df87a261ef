package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import org.apiguardian.api.API;

/**
 * Thrown when an fsync fails: everything written since the previous one must be considered lost, even if a retry succeeds. Network file
 * systems, and some with quotas, report a lack of space only here. This differs from a {@link DiskFullException}, whose write is known not to
 * have happened; here it is unknown which writes have. A caller that can rewrite all the data into a new file may continue as on a full disk.
 */
@API(status = API.Status.STABLE)
public final class LostWritesException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean lackOfSpace;

    private LostWritesException(String message, boolean lackOfSpace, IOException cause) {
        super(message, cause);
        this.lackOfSpace = lackOfSpace;
    }

    /** Wraps {@code cause}, from an fsync at {@code path}, with advice for the operator. */
    public static LostWritesException of(Path path, IOException cause, boolean isLackOfRoom) {
        String reason = " (" + cause.getMessage() + ")";
        return new LostWritesException(
                isLackOfRoom
                        ? "there was no space for all that was written to " + path + reason
                                + ", which the file system reports only now: free space or raise the quota"
                        : path + " could not be synced" + reason
                                + ": check the disk, and if it is a network file system its connection, space and quota",
                isLackOfRoom,
                cause);
    }

    /** Whether the disk was full; otherwise it may be broken. */
    public boolean isLackOfRoom() {
        return lackOfSpace;
    }

    /** Omits the class name, because operators read the result. */
    @Override
    public String toString() {
        return String.valueOf(getMessage());
    }
}
