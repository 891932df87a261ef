package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Tells whether nats-server has run since the takeover, whatever it has changed: it deletes {@code .snap-staging} at each start. Its streams cannot
 * tell, because one that it has deleted looks like one that the operator has. Blocks on disk I/O.
 */
final class RollbackMarker {
    private final Disk disk;
    private final Path directory;
    private final Path marker;
    private final TakeoverFiles files;

    /** @param disk the file layer without this server's encryption */
    RollbackMarker(Disk disk, Path dataDirectory, TakeoverFiles files) {
        this.disk = disk;
        this.directory = dataDirectory.resolve(".snap-staging");
        this.marker = directory.resolve("taken-over");
        this.files = files;
    }

    void start() throws IOException {
        if (!files.detectsRollback()) {
            Folders.make(disk, directory);
            SmallFiles.replaceDurably(disk, marker, ".tmp", ByteBuffer.allocate(0));
            files.detectRollback(true);
        }
    }

    boolean hasHappened() {
        return files.detectsRollback() && !disk.exists(marker);
    }

    void stop() throws IOException {
        if (files.detectsRollback()) {
            files.detectRollback(false);
            Folders.remove(disk, directory);
        }
    }
}
