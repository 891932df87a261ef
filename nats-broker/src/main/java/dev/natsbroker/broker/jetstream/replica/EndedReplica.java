package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The directory of a closed replica whose group has ended. Blocks on disk I/O.
 *
 * @param context the disk and the server's log
 * @param directory the directory
 */
public record EndedReplica(ReplicaContext context, Path directory) {

    /** The numbers of the stores in it, those that wait to be imported included. */
    public List<Long> stores() throws IOException {
        ImportedFolders folders = ImportedFolders.of(context.disk(), directory);
        return Stream.concat(
                        context.disk().list(folders.data()).stream(), context.disk().list(folders.waiting()).stream())
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> name.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .toList();
    }

    /** Deletes it. */
    public void remove() throws IOException {
        context.disk().discard(directory);
    }

    /** Sets the replica aside, because it may hold data that the cluster has abandoned. A later replica at the same path is empty, and is deleted. */
    public void setAside() throws IOException {
        Disk disk = context.disk();
        Path aside = directory.resolveSibling(directory.getFileName() + ".set-aside");
        if (disk.exists(aside)) {
            remove();
        } else if (disk.exists(directory)) {
            disk.move(directory, aside);
            disk.syncDirectory(Objects.requireNonNull(directory.getParent()));
            context.log()
                    .warn(
                            "JetStream: the cluster has continued without a replica of this server, which is not used any more. It may hold"
                                    + " messages that are lost otherwise, and is kept in " + aside
                                    + ": delete that when you do not need it");
        }
    }
}
