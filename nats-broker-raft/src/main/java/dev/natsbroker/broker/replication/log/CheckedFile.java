package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A small metadata file of the log: a checksum followed by the content. The log is damaged if the file is missing or invalid. */
final class CheckedFile {
    private static final int BYTES_MAX = 1 << 20;

    private CheckedFile() {}

    /** Overwrites an open file in place, without a sync. */
    static void write(DiskFile file, ByteBuffer content) throws IOException {
        file.write(SmallFiles.withChecksum(content), 0);
    }

    /** Replaces the file atomically and durably. */
    static void replace(Disk disk, Path path, ByteBuffer content) throws IOException {
        SmallFiles.replaceDurably(disk, path, ".new", SmallFiles.withChecksum(content));
    }

    static ByteBuffer read(Disk disk, Path path) throws IOException {
        if (!disk.exists(path)) {
            throw new DamagedLogException(path + " is missing");
        }
        ByteBuffer bytes = SmallFiles.readVerified(disk, path, BYTES_MAX);
        if (bytes == null) {
            throw new DamagedLogException(path + " has a wrong checksum");
        }
        return bytes;
    }
}
