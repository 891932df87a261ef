package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The base of a disk that wraps another. It forwards the default methods too: so {@link #read} does not pass a subclass's {@link #openExisting},
 * and {@link #discard} and {@link #deleteInSteps} do not pass its {@link #delete}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public abstract class ForwardingDisk implements Disk {
    /** Receives the calls. */
    protected final Disk disk;

    /** Wraps {@code disk}. */
    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    /** {@link #read} for a subclass whose files must see every read. */
    protected final byte[] openAndRead(Path path) throws IOException {
        return Disk.super.read(path);
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return disk.open(path);
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        return disk.openUncached(path, pageBytes);
    }

    @Override
    public int sectorBytes() {
        return disk.sectorBytes();
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return disk.openExisting(path);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return disk.read(path);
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
    public void deleteInSteps(Path path) throws IOException {
        disk.deleteInSteps(path);
    }

    @Override
    public void discard(Path... paths) throws IOException {
        disk.discard(paths);
    }

    @Override
    public boolean hasUndeleted(Path path) {
        return disk.hasUndeleted(path);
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

    @Override
    public @Nullable StoreLock lock(Path directory) throws IOException {
        return disk.lock(directory);
    }
}
