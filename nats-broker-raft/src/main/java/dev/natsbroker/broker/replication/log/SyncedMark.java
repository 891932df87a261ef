package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The file {@code synced}, which distinguishes a torn tail from corruption: a log that ends before this index has lost acknowledged entries.
 * It is written after each sync of the log but rarely synced itself, so a power loss may leave it too low, never too high. Owned by the log's
 * writer.
 */
final class SyncedMark implements AutoCloseable {
    private static final String FILE = "synced";

    private final DiskFile file;
    private boolean isForced = true;

    SyncedMark(Disk disk, Path directory) throws IOException {
        this.file = disk.open(directory.resolve(FILE));
    }

    static long read(Disk disk, Path directory) throws IOException {
        return CheckedFile.read(disk, directory.resolve(FILE)).getLong();
    }

    /** Overwrites in place: the content fits into one sector, which a disk writes atomically. */
    void write(long index) throws IOException {
        CheckedFile.write(file, ByteBuffer.allocate(Long.BYTES).putLong(0, index));
        isForced = false;
    }

    void force() throws IOException {
        if (!isForced) {
            file.force();
            isForced = true;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
