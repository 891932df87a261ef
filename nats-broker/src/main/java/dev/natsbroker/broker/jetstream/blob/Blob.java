package dev.natsbroker.broker.jetstream.blob;

import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A blob file under the name that its log has given it. {@link BlobFiles} guards its state, except for that of {@link #force}. */
public final class Blob {
    private final long id;
    private final Path path;

    volatile long firstSequence;

    /** The marks of the log that refer to the file, each with the lowest offset that it needs. */
    final NavigableMap<Long, Integer> uses = new TreeMap<>();

    /** How far the stubs reach that were found when the log was opened. */
    int referencedTo;

    /** No record before this offset is left. */
    volatile int erasedTo = BlobHeader.BYTES;

    private volatile boolean isReplaced;
    private volatile @Nullable DiskFile file;
    private volatile int written;

    /** Guards the fields below, and is held during a sync. */
    private final Object syncLock = new Object();

    private int forced;
    private @Nullable IOException failure;

    /** @param file null if it is only read */
    Blob(long id, Path path, long firstSequence, @Nullable DiskFile file) {
        this.id = id;
        this.path = path;
        this.firstSequence = firstSequence;
        this.file = file;
    }

    long id() {
        return id;
    }

    /** The log may delete this name at any time. */
    public Path path() {
        return path;
    }

    /** The sequence of its first record; those of the others ascend. */
    public long firstSequence() {
        return firstSequence;
    }

    /** Whether its path leads to a copy without some of the records, or is about to. Thread-safe. */
    public boolean isReplaced() {
        return isReplaced;
    }

    void markReplaced() {
        isReplaced = true;
    }

    /** Whether the log has entries after {@code mark} that refer to it. */
    boolean isUsedAfter(long mark) {
        return uses.higherKey(mark) != null;
    }

    void append(ByteBuffer bytes) throws IOException {
        int end = written + bytes.remaining();
        Objects.requireNonNull(file).write(bytes, written);
        written = end;
    }

    /**
     * Makes what was written durable. The log and the stream both sync through this method, because the operating system reports a lost write
     * only once. Thread-safe.
     */
    public void force() throws IOException {
        synchronized (syncLock) {
            forceWritten();
        }
    }

    private void forceWritten() throws IOException {
        if (failure != null) {
            throw failure;
        }
        int end = written;
        if (end > forced) {
            try {
                Objects.requireNonNull(file).force();
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            forced = end;
        }
    }

    /** Syncs and closes a file that takes no more records. */
    void close() throws IOException {
        synchronized (syncLock) {
            try (DiskFile open = file) {
                if (open != null) {
                    forceWritten();
                }
            } finally {
                file = null;
            }
        }
    }
}
