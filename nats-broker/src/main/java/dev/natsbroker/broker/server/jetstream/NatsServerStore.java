package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Detects streams that nats-server has left in the JetStream directory: {@code ACCOUNT/streams/STREAM/meta.inf}. The two servers do not read
 * each other's files; an operator who has switched servers on the same volume must be told, or the streams appear lost.
 */
final class NatsServerStore {

    private NatsServerStore() {}

    static void warnIfPresent(Path folder, Disk disk, ServerLog log) throws IOException {
        int streams = 0;
        for (Path account : foldersIn(folder, disk)) {
            for (Path stream : foldersIn(account.resolve("streams"), disk)) {
                streams += disk.exists(stream.resolve("meta.inf")) ? 1 : 0;
            }
        }
        if (streams > 0) {
            log.warn("The directory \"" + folder + "\" also holds " + streams + (streams == 1 ? " stream" : " streams")
                    + " of nats-server, which this server does not read. To move them, start nats-server with this directory, save them with"
                    + " 'nats account backup', and restore them here with 'nats account restore'");
        }
    }

    private static List<Path> foldersIn(Path folder, Disk disk) throws IOException {
        return disk.isDirectory(folder)
                ? disk.list(folder).stream().filter(disk::isDirectory).toList()
                : List.of();
    }
}
