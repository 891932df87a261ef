package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.ForwardingDisk;
import dev.natsbroker.broker.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reports the syncs, the waits and the failed writes of all files to {@link DiskVitals}: those of journals, Raft logs and checkpoints alike. Thread-safe. */
final class TimedDisk extends ForwardingDisk {
    private final SyncTimes syncs;
    private final DiskWaits waits;
    private final Runnable onFailure;

    TimedDisk(Disk disk, SyncTimes syncs, DiskWaits waits, Runnable onFailure) {
        super(disk);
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

    private final class TimedFile extends ForwardingFile {
        /** Whether writes wait for the device, and leave little to the sync. */
        private final boolean isDirect;

        TimedFile(DiskFile file, boolean isDirect) {
            super(file);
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
    }
}
