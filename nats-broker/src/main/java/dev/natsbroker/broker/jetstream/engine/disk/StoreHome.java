package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Finds the directory of this server's files: {@code <store_dir>/jetstream}, unless nats-server was there first. nats-server takes every entry of that
 * directory for an account, and is unhealthy if it knows none of that name. So our files then go into the directory of the one account that it
 * always has, where they also collide with no account's name. Blocks on disk I/O; writes nothing.
 */
public final class StoreHome {
    private StoreHome() {}

    /**
     * The directory, which may not exist yet.
     *
     * @throws IOException if both candidates hold data
     */
    public static Path in(Disk disk, Path dataDirectory) throws IOException {
        Path nested = dataDirectory.resolve(BrokerOptions.GLOBAL_ACCOUNT).resolve("nats-broker");
        if (!disk.isDirectory(nested)) {
            return hasAccountOfNatsServer(disk, dataDirectory) && !new OwnFiles(disk, dataDirectory).wasUsed()
                    ? nested
                    : dataDirectory;
        }
        if (hasData(disk, dataDirectory)) {
            throw new IOException(
                    "The JetStream store " + dataDirectory + " has this server's data twice: in '" + nested
                            + "', and in accounts, cluster and journal, where an earlier release has stored it. Move one of the two out of the store");
        }
        return nested;
    }

    /** Whether this server has a stream or its identity in a cluster there. */
    public static boolean hasData(Disk disk, Path home) throws IOException {
        return !new OwnFiles(disk, home).descriptions().isEmpty();
    }

    private static boolean hasAccountOfNatsServer(Disk disk, Path dataDirectory) throws IOException {
        return disk.isDirectory(dataDirectory)
                && disk.list(dataDirectory).stream()
                        .filter(path -> !Folders.isOfFileSystem(path))
                        .anyMatch(account -> disk.isDirectory(account.resolve("streams"))
                                || disk.isDirectory(account.resolve("_js_")));
    }
}
