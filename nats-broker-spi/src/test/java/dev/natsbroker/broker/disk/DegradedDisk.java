package dev.natsbroker.broker.disk;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A disk whose syncs take real time, side by side as on a throttled volume, or that refuses to write. Thread-safe. */
public final class DegradedDisk extends ForwardingDisk {
    /** What is wrong with a disk; it may change at any time. */
    public static final class Faults {
        public volatile Duration syncTime = Duration.ZERO;
        public volatile boolean isReadOnly;
        public volatile Runnable beforeRead = () -> {};
    }

    private final Faults faults;

    public DegradedDisk(Disk disk, Faults faults) {
        super(disk);
        this.faults = faults;
    }

    /** Ends early if the fault does, so that a test need not wait to stop its servers. */
    private void delaySync() {
        long start = System.nanoTime();
        Await.until("the end of a sync", () -> System.nanoTime() - start >= faults.syncTime.toNanos());
    }

    private <T> T writable(T target) throws IOException {
        if (faults.isReadOnly) {
            throw new IOException("Read-only file system");
        }
        return target;
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return new OpenFile(writable(disk).open(path));
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new OpenFile(disk.openExisting(path));
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return openAndRead(path);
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
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        DiskFile file = disk.openUncached(path, pageBytes);
        return file == null ? null : new OpenFile(file);
    }

    @Override
    public boolean link(Path existing, Path path) throws IOException {
        return writable(disk).link(existing, path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        delaySync();
        disk.syncDirectory(directory);
    }

    @Override
    public void move(Path from, Path to) throws IOException {
        writable(disk).move(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        writable(disk).delete(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        writable(disk).createDirectories(directory);
    }

    private final class OpenFile extends ForwardingFile {
        OpenFile(DiskFile file) {
            super(file);
        }

        @Override
        public void force() throws IOException {
            delaySync();
            file.force();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            writable(file).write(source, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            writable(file).truncate(size);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            faults.beforeRead.run();
            return file.read(target, position);
        }
    }
}
