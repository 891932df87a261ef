package dev.natsbroker.broker.disk;

import java.io.IOException;
import org.apiguardian.api.API;

/** Thrown when there is no space for a write. The write may be retried once space is available. */
@API(status = API.Status.STABLE)
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names what could not be written. */
    public DiskFullException(String message, Throwable cause) {
        super(cause instanceof IOException error ? message + " (" + DiskFullCheck.textOf(error) + ")" : message, cause);
    }

    /**
     * Whether "the disk is full" says it all. If not, as with a quota, the operator needs the system's error.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean isDeviceFull() {
        Throwable cause = getCause() instanceof LostWritesException lost ? lost.getCause() : getCause();
        return !(cause instanceof IOException error) || DiskFullCheck.tellsOfDevice(error);
    }
}
