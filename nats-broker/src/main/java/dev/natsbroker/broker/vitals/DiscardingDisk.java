package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hides the {@link UndeletedFiles}, so that nobody takes one into use again before it is deleted after all. Thread-safe. */
record DiscardingDisk(Disk disk, UndeletedFiles undeleted) implements Disk {

    @Override
    public void discard(Path... paths) {
        undeleted.discard(disk, List.of(paths));
    }

    @Override
    public boolean hasUndeleted(Path path) {
        return undeleted.hasAnyBelow(path);
    }

    @Override
    public boolean exists(Path path) {
        return !undeleted.covers(path) && disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return !undeleted.covers(path) && disk.isDirectory(path);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return disk.list(directory).stream()
                .filter(path -> !undeleted.covers(path))
                .toList();
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        undeleted.free(path);
        return disk.open(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        undeleted.free(directory);
        disk.createDirectories(directory);
    }

    @Override
    public boolean link(Path existing, Path path) throws IOException {
        undeleted.free(path);
        return disk.link(existing, path);
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        undeleted.free(to);
        if (undeleted.hasAnyBelow(from)) {
            undeleted.move(disk, from, to);
        } else {
            disk.move(from, to);
        }
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        return disk.openUncached(path, pageBytes);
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
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        disk.deleteInSteps(path);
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
    public int sectorBytes() {
        return disk.sectorBytes();
    }

    @Override
    public String bootId() {
        return disk.bootId();
    }

    @Override
    public String attachmentId(Path path) {
        return disk.attachmentId(path);
    }
}
