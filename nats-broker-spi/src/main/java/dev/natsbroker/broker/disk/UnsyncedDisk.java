package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Path;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The system's disk for a temporary store, which nobody reads after a power failure. It never waits for the device, so it has neither syncs nor
 * direct I/O. What was written still survives a restart of the server.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class UnsyncedDisk extends ForwardingDisk {
    /** The only one. */
    public static final Disk INSTANCE = new UnsyncedDisk();

    private UnsyncedDisk() {
        super(Disk.system());
    }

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
    public @Nullable DiskFile openUncached(Path path, int pageBytes) {
        return null;
    }

    @Override
    public void deleteInSteps(Path path) throws IOException {
        delete(path);
    }

    private static final class UnsyncedFile extends ForwardingFile {
        UnsyncedFile(DiskFile file) {
            super(file);
        }

        @Override
        public void force() {}
    }
}
