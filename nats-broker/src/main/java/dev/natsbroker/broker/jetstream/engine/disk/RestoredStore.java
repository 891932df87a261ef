package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Prepares a store that was restored together with those of the other servers, which the operator declares with the file
 * {@code <store_dir>/restore-pending}. Copies are never of the same instant, so each server would take the older ones for rolled back, and the
 * cluster would lose its quorum. Therefore all replicas forget their generations. Blocks on disk I/O.
 */
public final class RestoredStore {
    private static final String REQUEST = "restore-pending";

    private RestoredStore() {}

    /**
     * Must run before a replica opens its log. The request is deleted last, so that a start that is interrupted repeats the work.
     *
     * @param cluster see {@link StoreRoot#cluster}
     * @return whether it was requested
     */
    public static boolean prepareIfRequested(Disk disk, Path dataDirectory, Path cluster) throws IOException {
        Path request = dataDirectory.resolveSibling(REQUEST);
        if (!disk.exists(request)) {
            return false;
        }
        for (Path replicas : disk.list(cluster)) {
            for (Path replica : disk.list(replicas)) {
                Path log = replica.resolve("log");
                if (disk.isDirectory(log)) {
                    deleteDurably(disk, log.resolve("generations"));
                }
            }
        }
        deleteDurably(disk, request);
        return true;
    }

    private static void deleteDurably(Disk disk, Path file) throws IOException {
        disk.delete(file);
        disk.syncDirectory(Objects.requireNonNull(file.getParent()));
    }
}
