package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.apiguardian.api.API;

/**
 * An open file with positional access. Different threads may read and write concurrently. Interrupting a thread during I/O makes the JDK close
 * the file for all threads, so threads that use files must not be interrupted.
 */
@API(status = API.Status.STABLE)
public interface DiskFile extends AutoCloseable {
    /**
     * Reads into {@code target} from {@code position} on; returns the number of bytes read, which is less than requested only at the end of
     * the file.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes all of {@code source} at {@code position}.
     *
     * @throws DiskFullException if there is no space; a part may have been written
     */
    void write(ByteBuffer source, long position) throws IOException;

    /** The file's length in bytes. */
    long size() throws IOException;

    /** Truncates the file to {@code size} bytes. */
    void truncate(long size) throws IOException;

    /**
     * Makes the content durable (fdatasync). After a failure the state on disk is unknown: everything written since the last successful sync
     * must be considered lost, and a successful retry proves nothing.
     *
     * @throws LostWritesException if the sync fails; it reports whether the disk was full
     */
    void force() throws IOException;

    /**
     * Whether {@code path} leads to this file, as far as that can be told. Writes to a file that was deleted or replaced still succeed.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default boolean isAt(Path path) {
        return true;
    }

    /**
     * The failure of a file that is not {@linkplain #isAt at} its path.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    static IOException displaced(Path path) {
        return new FileSystemException(path.toString(), null, "deleted, moved or replaced while it was in use");
    }

    @Override
    void close() throws IOException;
}
