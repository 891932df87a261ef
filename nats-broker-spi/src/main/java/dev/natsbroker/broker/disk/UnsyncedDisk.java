package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apiguardian.api.API;

/**
 * The system's disk for a temporary store, which nobody reads after a power failure. It never waits for the device, so it has neither syncs nor
 * direct I/O. What was written still survives a restart of the server.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class UnsyncedDisk implements Disk {
    /** The only one. */
    public static final Disk INSTANCE = new UnsyncedDisk();

    private final Disk disk = Disk.system();

    private UnsyncedDisk() {}

    @Override
    public void syncDirectory(Path directory) {}

    @Override
    public DiskFile open(Path path) throws IOException {
        return new UnsyncedFile(disk.open(path));
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new UnsyncedFile(disk.openExisting(path));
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
        disk.createDirectories(directory);
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        disk.move(from, to);
    }

    @Override
    public boolean link(Path existing, Path path) throws IOException {
        return disk.link(existing, path);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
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

    private record UnsyncedFile(DiskFile file) implements DiskFile {
        @Override
        public void force() {}

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public boolean isAt(Path path) {
            return file.isAt(path);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }
}
