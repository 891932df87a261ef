package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.LogMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/**
 * Gives the closed replica of a group to the group that continues it. The streams' files are renamed, and only the log is copied. Each step can
 * be repeated after a crash. Waits for the device.
 *
 * @param context the disk and the logs
 * @param earlier the group that has ended
 * @param next the group that continues it
 */
public record ReplicaTransfer(ReplicaContext context, Place earlier, Place next) {

    private static final String ASIDE = ".set-aside";

    /**
     * A replica's place on this server.
     *
     * @param group the name of its group
     * @param directory its folder
     * @param founders see {@link Consensus.Membership}
     */
    public record Place(String group, Path directory, Map<String, String> founders) {}

    /** Keeps the folder of a replica that may hold what the cluster has given up. A later one at that place is an empty replica, and goes. */
    public static void setAside(ReplicaContext context, Path directory) throws IOException {
        Disk disk = context.disk();
        Path aside = beside(directory, ASIDE);
        if (disk.exists(aside)) {
            Folders.remove(disk, directory);
        } else if (disk.exists(directory)) {
            rename(disk, directory, aside);
            context.log()
                    .warn(
                            "JetStream: the cluster has continued without a replica of this server, which is not used any more. It may hold"
                                    + " messages that are lost otherwise, and is kept in " + aside
                                    + ": delete that when you do not need it");
        }
    }

    /**
     * Does what is left to do.
     *
     * @param wasOpened whether the next group's replica was open before: a start that replays the catalog has then made an empty earlier one
     */
    public void run(Consensus.Role role, boolean wasOpened) throws IOException {
        Disk disk = context.disk();
        // From this rename on, the earlier group cannot get this replica's vote again.
        Path taken = beside(next.directory, ".earlier");
        if (!wasOpened && !disk.exists(next.directory) && !disk.exists(taken) && disk.exists(earlier.directory)) {
            rename(disk, earlier.directory, taken);
        }
        ReplicaFiles from = new ReplicaFiles(disk, taken);
        if (disk.exists(from.data()) && !move(from, new ReplicaFiles(disk, next.directory), role)) {
            setAside(context, taken);
        }
        Folders.remove(disk, taken);
        Folders.remove(disk, earlier.directory);
    }

    /** Returns whether the log could be read. */
    private boolean move(ReplicaFiles from, ReplicaFiles to, Consensus.Role role) throws IOException {
        Disk disk = context.disk();
        Folders.remove(disk, to.log());
        Folders.make(disk, to.log());
        LogMark checkpoint = from.mark();
        boolean isCopied = context.consensus()
                .continueLog(membership(earlier, from, checkpoint), membership(next, to, checkpoint), role);
        if (!isCopied) {
            Folders.remove(disk, to.log());
            disk.syncDirectory(to.root());
        }
        rename(disk, from.data(), to.data());
        return isCopied;
    }

    private static Consensus.Membership membership(Place place, ReplicaFiles files, LogMark checkpoint) {
        return new Consensus.Membership(place.group, files.log(), place.founders, false, "", checkpoint);
    }

    private static Path beside(Path directory, String ending) {
        return directory.resolveSibling(directory.getFileName() + ending);
    }

    private static void rename(Disk disk, Path from, Path to) throws IOException {
        disk.move(from, to);
        disk.syncDirectory(Objects.requireNonNull(to.getParent()));
        disk.syncDirectory(Objects.requireNonNull(from.getParent()));
    }
}
