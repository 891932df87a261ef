package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Hides the {@link UndeletedFiles}, so that nobody takes one into use again before it is deleted after all. Thread-safe. */
final class DiscardingDisk extends ForwardingDisk {
    private final UndeletedFiles undeleted;

    DiscardingDisk(Disk disk, UndeletedFiles undeleted) {
        super(disk);
        this.undeleted = undeleted;
    }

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
}
