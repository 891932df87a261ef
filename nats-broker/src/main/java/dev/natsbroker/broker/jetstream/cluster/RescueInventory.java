package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.cluster.RescueReport.Kept;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.json.GoTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a replica holds, for the rescue of its group.
 *
 * @param streams the streams that the catalog has in the group
 * @param leftOver copies of streams that have left the group without this replica noticing, and that may be gone where they went
 */
record RescueInventory(List<Kept> streams, List<LeftOver> leftOver) {

    /** Requests the inventory of the group with the given id. */
    static final Call<Long, RescueInventory> CALL = new Call<>("inventory", Long.class, RescueInventory.class);

    /** @param copy its number */
    record LeftOver(StreamKey key, long copy) {}

    /** The inventory of this server's replica. Called on the control lane. */
    static CompletableFuture<RescueInventory> of(ClusterContext cluster, Groups.Joined group) {
        Map<Long, Long> missing = group.streams().progress().incomplete();
        List<CompletableFuture<Kept>> kept = cluster.catalog().streams().stream()
                .filter(stream -> stream.assignment().group()
                        == group.membership().group().id())
                .sorted(Comparator.comparing(StreamRecord::account)
                        .thenComparing(stream -> stream.config().name()))
                .map(stream -> keptOf(
                        stream.key(),
                        group.streams().copy(stream.assignment().copy()),
                        missing.getOrDefault(stream.assignment().copy(), 0L)))
                .toList();
        List<LeftOver> leftOver = group.streams().copies().stream()
                .filter(copy -> isLeftOver(cluster, copy))
                .map(copy -> new LeftOver(StreamOwner.keyOf(copy), cluster.numberOf(copy)))
                .sorted(Comparator.comparingLong(LeftOver::copy))
                .toList();
        return CompletableFuture.allOf(kept.toArray(CompletableFuture[]::new))
                .thenApply(all -> new RescueInventory(
                        kept.stream().map(CompletableFuture::join).toList(), leftOver));
    }

    private static CompletableFuture<Kept> keptOf(StreamKey key, @Nullable StreamReplica copy, long missing) {
        if (copy == null) { // the replica has missed its creation or its arrival
            return CompletableFuture.completedFuture(
                    new Kept(key.account(), key.name(), 0, 0, GoTime.ofEpochNanos(0), 0));
        }
        return copy.ask(() -> new Kept(
                key.account(),
                key.name(),
                copy.store().messages(),
                copy.store().lastSequence(),
                GoTime.ofEpochNanos(copy.store().lastTimeNanos()),
                missing));
    }

    private static boolean isLeftOver(ClusterContext cluster, StreamReplica copy) {
        StreamRecord stream = cluster.catalog().find(StreamOwner.keyOf(copy));
        if (stream == null
                || !stream.created().equals(copy.created())
                || cluster.numberOf(copy) >= stream.assignment().copy()) {
            return false;
        }
        GroupRecord group = cluster.catalog().groups().get(stream.assignment().group());
        boolean isRescued = group != null
                && group.continuation() != null
                && !group.continuation().isLossless();
        return isRescued || stream.assignment().leaderIn(cluster.livePeers()) == null;
    }

    /**
     * A copy with the missing counts from {@code before}: a replica that cannot be repaired abandons missing messages immediately, and then
     * reports none.
     */
    RescueInventory lacking(RescueInventory before) {
        Map<StreamKey, Long> missing =
                before.streams.stream().collect(Collectors.toMap(RescueInventory::keyOf, Kept::missing));
        List<Kept> kept = new ArrayList<>();
        for (Kept each : streams) {
            long most = Math.max(each.missing(), missing.getOrDefault(keyOf(each), 0L));
            kept.add(new Kept(each.account(), each.name(), each.messages(), each.lastSeq(), each.lastTs(), most));
        }
        return new RescueInventory(kept, before.leftOver);
    }

    private static StreamKey keyOf(Kept stream) {
        return new StreamKey(stream.account(), stream.name());
    }
}
