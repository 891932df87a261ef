package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The manifest of a replica, which is stored twice: without it the replica cannot apply its own log, and that may hold the only intact copy of
 * a message. Blocks on disk I/O.
 *
 * @param disk the file layer
 * @param folder holds both files
 */
record ManifestFile(Disk disk, Path folder) {

    private record Marked(LogPosition mark) {}

    Path original() {
        return folder.resolve("manifest");
    }

    private Path copy() {
        return folder.resolve("manifest.copy");
    }

    /** Null if both files are damaged or missing. */
    @Nullable
    Manifest read() throws IOException {
        return read(Manifest.class);
    }

    /** The log position of the checkpoint, without decoding its state; null if both files are damaged or missing. */
    @Nullable
    LogPosition mark() throws IOException {
        Marked found = read(Marked.class);
        return found == null ? null : found.mark();
    }

    private <T> @Nullable T read(Class<T> type) throws IOException {
        T found = new RecordFile<>(disk, original(), type).read();
        return found == null ? new RecordFile<>(disk, copy(), type).read() : found;
    }

    /** A crash in between leaves the copy one checkpoint behind; reverting to that is like an interrupted checkpoint. */
    void write(Manifest manifest) throws IOException {
        new RecordFile<>(disk, original(), Manifest.class).write(manifest);
        new RecordFile<>(disk, copy(), Manifest.class).write(manifest);
    }

    /** Makes the two files equal if one of them can be read; returns whether only the copy was readable. */
    boolean mend() throws IOException {
        if (disk.exists(original()) && disk.exists(copy()) && Arrays.equals(disk.read(original()), disk.read(copy()))) {
            return false;
        }
        boolean isOriginalLost = new RecordFile<>(disk, original(), Marked.class).read() == null;
        Manifest found = read();
        if (found != null) {
            write(found);
        }
        return found != null && isOriginalLost;
    }
}
