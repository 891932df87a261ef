package dev.natsbroker.broker.jetstream.engine.encryption;

import static dev.natsbroker.broker.jetstream.engine.encryption.SectorCipher.CONTENT_BYTES;
import static dev.natsbroker.broker.jetstream.engine.encryption.SectorCipher.SECTOR_BYTES;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.ForwardingDisk;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedFile.FileLocks;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedFile.SectorReports;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedFile.Workspaces;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Encrypts the content of all files of another disk. Nothing depends on a file's name, so it can be renamed and linked. Thread-safe. */
final class EncryptedDisk extends ForwardingDisk {
    private static final int PAGE_CONTENT_BYTES = Workspaces.PAGE_BYTES / SECTOR_BYTES * CONTENT_BYTES;

    private final Workspaces workspaces;
    private final FileLocks locks = new FileLocks();
    private final SectorReports reports;

    EncryptedDisk(Disk disk, DataKey key, ServerLog log) {
        super(disk);
        this.workspaces = new Workspaces(key);
        this.reports = new SectorReports(log);
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        DiskFile file = disk.open(path);
        return encrypted(path, file, file);
    }

    @Override
    public DiskFile openExisting(Path path) throws IOException {
        DiskFile file = disk.openExisting(path);
        return encrypted(path, file, file);
    }

    @Override
    public byte[] read(Path path) throws IOException {
        return openAndRead(path);
    }

    @Override
    public @Nullable DiskFile openUncached(Path path, int pageBytes) throws IOException {
        DiskFile uncached = pageBytes % PAGE_CONTENT_BYTES == 0 ? disk.openUncached(path, Workspaces.PAGE_BYTES) : null;
        if (uncached == null) {
            return null;
        }
        try {
            return encrypted(path, disk.openExisting(path), uncached);
        } catch (IOException e) {
            uncached.close();
            throw e;
        }
    }

    private DiskFile encrypted(Path path, DiskFile file, DiskFile output) {
        return new EncryptedFile(path, file, output, workspaces, locks, reports);
    }

    @Override
    public int sectorBytes() {
        return CONTENT_BYTES;
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return disk.usableBytes(path) / SECTOR_BYTES * CONTENT_BYTES;
    }

    @Override
    public boolean link(Path existing, Path path) throws IOException {
        boolean isLinked = disk.link(existing, path);
        if (isLinked) {
            locks.linked(existing, path);
        }
        return isLinked;
    }
}
