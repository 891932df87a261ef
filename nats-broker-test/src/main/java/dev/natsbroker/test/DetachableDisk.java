package dev.natsbroker.test;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.ForwardingDisk;
import dev.natsbroker.broker.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The disk for one run of a server. The threads of a killed server must still shut down cleanly, because the JVM keeps running; detaching the
 * disk first leaves the files as an abrupt process exit would. Thread-safe.
 */
final class DetachableDisk extends ForwardingDisk {
    private volatile boolean isDetached;

    DetachableDisk(Disk disk) {
        super(disk);
    }

    /** Makes all further modifications fail. */
    void detach() {
        isDetached = true;
    }

    private void requireAttached() throws IOException {
        if (isDetached) {
            throw new IOException("Cannot change a file: the test has killed this server");
        }
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        requireAttached();
        return new OpenFile(disk.open(path));
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new OpenFile(disk.openExisting(path));
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) {
        return null;
    }

    @Override
    public boolean link(Path existing, Path path) {
        return false;
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        delete(path);
    }

    @Override
    public void discard(Path... paths) throws IOException {
        for (Path path : paths) {
            Folders.remove(this, path);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        requireAttached();
        disk.createDirectories(directory);
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        requireAttached();
        disk.move(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        requireAttached();
        disk.delete(path);
    }

    private final class OpenFile extends ForwardingFile {
        OpenFile(DiskFile file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            requireAttached();
            file.write(source, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            requireAttached();
            file.truncate(size);
        }
    }
}
