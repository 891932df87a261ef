package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The file {@code synced}, which tells a torn tail from damage: a log that ends before its index has lost what it had promised. It is written
 * after each sync of the log but forced seldom, so a loss of power may leave it too low, never too high. Owned by whoever writes the log.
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

    /** In place: it lies in one sector, which a device writes whole or not at all. */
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
