package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the syncs, the waits and the failed writes of all files to {@link DiskVitals}: those of journals, Raft logs and checkpoints alike. Thread-safe. */
final class TimedDisk implements Disk {
    private final Disk disk;
    private final SyncTimes syncs;
    private final DiskWaits waits;
    private final Runnable onFailure;

    TimedDisk(Disk disk, SyncTimes syncs, DiskWaits waits, Runnable onFailure) {
        this.disk = disk;
        this.syncs = syncs;
        this.waits = waits;
        this.onFailure = onFailure;
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        try {
            return new TimedFile(disk.open(path), false);
        } catch (IOException e) {
            onFailure.run();
            throw e;
        }
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        DiskFile file = disk.openUncached(path, pageBytes);
        return file == null ? null : new TimedFile(file, true);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        long began = syncs.begin();
        try {
            disk.syncDirectory(directory);
        } finally {
            syncs.end(began, false); // some systems do nothing for it
        }
    }

    @Override
    public int sectorBytes() {
        return disk.sectorBytes();
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        return new TimedFile(disk.openExisting(path), false);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        long began = waits.begin();
        try {
            return disk.read(path);
        } finally {
            waits.end(began);
        }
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

    private final class TimedFile implements DiskFile {
        private final DiskFile file;

        /** Whether writes wait for the device, and leave little to the sync. */
        private final boolean isDirect;

        TimedFile(DiskFile file, boolean isDirect) {
            this.file = file;
            this.isDirect = isDirect;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long began = isDirect ? syncs.begin() : waits.begin();
            try {
                file.write(source, position);
            } catch (IOException e) {
                onFailure.run();
                throw e;
            } finally {
                if (isDirect) {
                    syncs.end(began, false);
                } else {
                    waits.end(began);
                }
            }
        }

        @Override
        public void force() throws IOException {
            long began = syncs.begin();
            boolean hasSynced = false;
            try {
                file.force();
                hasSynced = true;
            } catch (IOException e) {
                onFailure.run();
                throw e;
            } finally {
                syncs.end(began, hasSynced);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            long began = waits.begin();
            try {
                return file.read(target, position);
            } finally {
                waits.end(began);
            }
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
