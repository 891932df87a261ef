package dev.natsbroker.test;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The disk for one run of a server. The threads of a killed server must still shut down cleanly, because the JVM keeps running; detaching the
 * disk first leaves the files as an abrupt process exit would. Thread-safe.
 */
final class DetachableDisk implements Disk {
    private final Disk disk;
    private volatile boolean isDetached;

    DetachableDisk(Disk disk) {
        this.disk = disk;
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
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return disk.list(directory);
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

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return disk.usableBytes(path);
    }

    @Override
    public String bootId() {
        return disk.bootId();
    }

    @Override
    public String attachmentId(Path path) {
        return disk.attachmentId(path);
    }

    private final class OpenFile implements DiskFile {
        private final DiskFile file;

        OpenFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            requireAttached();
            file.write(source, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            requireAttached();
            file.truncate(size);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
