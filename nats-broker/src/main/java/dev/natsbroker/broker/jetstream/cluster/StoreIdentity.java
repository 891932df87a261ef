package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.replica.RecordFile;
import dev.natsbroker.broker.json.JsonName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The file that records which server owns this store. Without it the server is a new one under an old name, and must be admitted to its groups
 * again. Thread-safe; changes block on disk I/O.
 */
final class StoreIdentity {

    /**
     * What the file holds.
     *
     * @param server the name of the server
     * @param store a random id, generated at the first start
     * @param bootstrapRecord the cluster, once there is one
     * @param groups the groups in which it has taken part: if the log of one is missing, it was lost
     * @param isExtension whether it has joined the cluster of its hub, as a leaf node
     * @param epoch the epoch of its meta group; null for the first
     */
    private record Contents(
            String server,
            String store,
            @JsonName("charter") @Nullable BootstrapRecord bootstrapRecord,
            Set<Long> groups,
            boolean isExtension,
            @Nullable MetaEpoch epoch) {}

    private final RecordFile<Contents> file;
    /** Groups are opened concurrently, and each is added to the one file. */
    private final Object writing = new Object();

    private volatile Contents contents;

    private StoreIdentity(RecordFile<Contents> file, Contents contents) {
        this.file = file;
        this.contents = contents;
    }

    static StoreIdentity open(Disk disk, Path directory, String server, RandomGenerator random) throws IOException {
        Folders.make(disk, directory);
        RecordFile<Contents> file = new RecordFile<>(disk, directory.resolve("identity"), Contents.class);
        Contents found = file.read();
        if (found != null && found.bootstrapRecord != null && !found.server.equals(server)) {
            throw new IOException("The JetStream store " + directory.getParent() + " belongs to server '" + found.server
                    + "', but this one is named '" + server + "': set server_name to '" + found.server
                    + "', or start with an empty store_dir");
        }
        if (found == null || !found.server.equals(server)) {
            found = new Contents(server, Long.toHexString(random.nextLong()), null, Set.of(), false, null);
            file.write(found);
        }
        return new StoreIdentity(file, found);
    }

    String store() {
        return contents.store;
    }

    @Nullable
    BootstrapRecord bootstrapRecord() {
        return contents.bootstrapRecord;
    }

    boolean isExtension() {
        return contents.isExtension;
    }

    void join(BootstrapRecord bootstrapRecord, boolean asExtension, MetaEpoch epoch) throws IOException {
        change(old -> new Contents(old.server, old.store, bootstrapRecord, old.groups, asExtension, epoch));
    }

    MetaEpoch epoch() {
        return Objects.requireNonNullElse(contents.epoch, MetaEpoch.FIRST);
    }

    void enter(MetaEpoch epoch) throws IOException {
        change(old -> new Contents(old.server, old.store, old.bootstrapRecord, old.groups, old.isExtension, epoch));
    }

    boolean hasTakenPart(GroupRecord group) {
        return contents.groups.contains(group.id());
    }

    /** Whether this store is an initial member of a group, and has never promised anything in it. */
    boolean isBootstrapping(GroupRecord group) {
        return contents.store.equals(group.initialMembers().get(contents.server))
                && !contents.groups.contains(group.id());
    }

    void tookPart(GroupRecord group) throws IOException {
        change(old -> {
            Set<Long> groups = new TreeSet<>(old.groups);
            groups.add(group.id());
            return new Contents(old.server, old.store, old.bootstrapRecord, groups, old.isExtension, old.epoch);
        });
    }

    private void change(UnaryOperator<Contents> change) throws IOException {
        synchronized (writing) {
            Contents changed = change.apply(contents);
            if (!changed.equals(contents)) {
                file.write(changed);
                contents = changed;
            }
        }
    }
}
