package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The file {@code lease}, which holds the longest lease that a replica may have granted. Blocks on disk I/O.
 *
 * @param directory the directory of the log
 */
public record LeaseFile(Disk disk, Path directory) {
    private static final String FILE = "lease";

    /** The length of the lease in nanoseconds; 0 without the file. */
    public long read() throws IOException {
        Path path = directory.resolve(FILE);
        return disk.exists(path) ? CheckedFile.read(disk, path).getLong() : 0;
    }

    /** Replaces the length durably. */
    public void write(long nanos) throws IOException {
        CheckedFile.replace(
                disk, directory.resolve(FILE), ByteBuffer.allocate(Long.BYTES).putLong(0, nanos));
    }
}
