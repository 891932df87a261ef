package dev.natsbroker.broker.jetstream.partition;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gives each partitioned stream of an account a {@link PartitionRouter}, for as long as its partitions are in use. Owned by the control lane. */
public final class AccountPartitions {
    /** By the name of the whole, and then by their own. */
    private final Map<String, Map<String, Partition>> partitions = new HashMap<>();

    private final Map<String, PartitionRouter> routers = new HashMap<>();
    private @Nullable PartitionHost host;

    public boolean hasStarted() {
        return host != null;
    }

    /** Begins to route, for the streams that exist already. Until it has joined their groups, other servers find the partitions. */
    public void start(PartitionHost server, List<String> streams) {
        host = server;
        server.nameGroups();
        changed(streams);
        server.account().routesToPartitions(true);
    }

    public void stop() {
        if (host != null) {
            host.account().routesToPartitions(false);
            host = null;
        }
        routers.values().forEach(PartitionRouter::close);
        routers.clear();
        partitions.clear();
    }

    /** Called when streams have been created, updated or deleted. */
    public void changed(List<String> names) {
        PartitionHost server = host;
        if (server == null) {
            return;
        }
        Set<String> affected = new HashSet<>(names);
        for (String name : names) {
            String whole = Partition.wholeByName(name);
            if (whole != null) {
                note(whole, name, server.streams().find(name));
                affected.add(whole);
            }
        }
        affected.stream().filter(partitions::containsKey).forEach(whole -> review(whole, server));
    }

    private void note(String whole, String name, @Nullable StreamConfig config) {
        Partition partition = config == null ? null : Partition.in(config);
        if (partition != null && PartitionLayout.isPossible(partition)) {
            partitions.computeIfAbsent(whole, any -> new HashMap<>()).put(name, partition);
        } else if (partitions.containsKey(whole)) {
            partitions.get(whole).remove(name);
        }
    }

    /** The first partition is also the first to switch, so its count holds. */
    private void review(String whole, PartitionHost server) {
        Collection<Partition> all = partitions.getOrDefault(whole, Map.of()).values();
        Partition first =
                all.stream().min(Comparator.comparingInt(Partition::number)).orElse(null);
        if (first != null && first.replaces(server.streams().find(whole))) {
            boolean areAllOpen = all.stream().noneMatch(each -> each.isPrepared() && each.number() < first.count());
            routers.computeIfAbsent(whole, any -> new PartitionRouter(server, first))
                    .follow(first, areAllOpen);
            return;
        }
        PartitionRouter unused = routers.remove(whole);
        if (unused != null) {
            unused.close();
        }
        if (first == null) {
            partitions.remove(whole);
        }
    }
}
