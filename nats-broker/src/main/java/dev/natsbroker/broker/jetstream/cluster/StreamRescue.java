package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Continues the group of a stream from its best replica, when an operator says that the majority is permanently lost. Used on the control lane. */
public final class StreamRescue {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final ClusterContext cluster;
    private final MetaContext meta;
    private final Groups groups;

    StreamRescue(ClusterContext cluster, MetaContext meta, Groups groups) {
        this.cluster = cluster;
        this.meta = meta;
        this.groups = groups;
    }

    void start() {
        cluster.answer(RescueInventory.CALL, id -> {
            Groups.Joined group = groups.joined().get(id);
            return group == null ? Retries.unavailable() : RescueInventory.of(cluster, group);
        });
    }

    /**
     * Rescues a stream; called on the meta leader.
     *
     * @param server whose replica is to continue; empty for the best one
     * @param isDryRun whether only to report what would happen
     * @return fails with 10224 if the stream needs no rescue, or none is possible
     */
    public CompletableFuture<RescueReport> rescue(StreamKey key, String server, boolean isDryRun) {
        GroupRecord group = cluster.catalog()
                .groups()
                .get(cluster.catalog().require(key).assignment().group());
        if (group == null) {
            throw rejection("the stream has one replica: start its server, or restore it from a backup");
        }
        new RescueDecisions(meta).requireSupport(Set.of(), false);
        return ReplicaRank.gather(cluster, group.id(), group.servers())
                .exceptionally(failure -> {
                    throw rejection("not all of " + new TreeSet<>(group.servers())
                            + " that are online have reported their state: try again when they have started");
                })
                .thenCompose(standings -> {
                    ReplicaRank survivor = survivorOf(group, standings, server);
                    boolean hasAll = survivor.hasAllCommitted() && survivor.isComplete() && survivor.covers(standings);
                    return cluster.ask(survivor.server(), RescueInventory.CALL, group.id())
                            .thenCompose(before -> isDryRun
                                    ? CompletableFuture.completedFuture(before)
                                    : carryOut(group, survivor, hasAll, before))
                            .thenApply(inventory -> report(group, survivor, hasAll, inventory));
                });
    }

    private static ReplicaRank survivorOf(GroupRecord group, List<ReplicaRank> standings, String wanted) {
        if (standings.stream().anyMatch(each -> each.isLed() && !each.isOnHold())) {
            throw rejection("the stream has a leader");
        }
        List<ReplicaRank> candidates =
                standings.stream().filter(each -> !each.isEmpty()).toList();
        ReplicaRank best = candidates.stream()
                .max(ReplicaRank.BY_WORTH)
                .orElseThrow(
                        () -> rejection(
                                "none of " + new TreeSet<>(group.servers())
                                        + " is online with data of the stream: start one that has its disk, or restore the stream from a backup"));
        if (best.isOnHold() ? standings.size() > group.servers().size() / 2 : best.hasMajorityAmong(standings)) {
            throw rejection("a majority of the stream's servers is online, and it continues by itself");
        }
        List<String> names = candidates.stream().map(ReplicaRank::server).toList();
        if (wanted.isEmpty() && candidates.stream().anyMatch(best::isRivalledBy)) {
            throw rejection("server '" + best.server()
                    + "' has the latest log, but another one may have messages that it lacks: compare " + names
                    + " by dry runs, and name one as 'server'");
        }
        ReplicaRank survivor = candidates.stream()
                .filter(each -> each.server().equals(wanted.isEmpty() ? best.server() : wanted))
                .findFirst()
                .orElseThrow(() -> rejection(
                        "server '" + wanted + "' is not online with data of the stream: name one of " + names));
        if (!survivor.isLoaded()) {
            throw rejection(
                    "server '" + survivor.server() + "' has not loaded its replica: see its log, and try again");
        }
        return survivor;
    }

    private static JetStreamException rejection(String reason) {
        return JetStreamError.CLUSTER_RESCUE.toException(reason);
    }

    /** The end of the survivor's log counts only once it leads. If that takes long, the response reports its earlier inventory. */
    private CompletableFuture<RescueInventory> carryOut(
            GroupRecord group, ReplicaRank survivor, boolean hasAll, RescueInventory before) {
        Set<String> servers = new TreeSet<>(group.servers());
        servers.retainAll(cluster.catalog().serverNames(false));
        servers.removeIf(server -> !cluster.livePeers().isOnline(server));
        servers.add(survivor.server());
        Continuation how =
                new Continuation(group.id(), group.initialMembers(), survivor.server(), survivor.store(), false);
        return new RescueDecisions(meta)
                .continueGroup(
                        how,
                        servers,
                        before.leftOver().stream()
                                .map(RescueInventory.LeftOver::copy)
                                .toList())
                .thenCompose(id -> {
                    cluster.log()
                            .warn("JetStream: group " + survivor.group() + " is rescued, and continues as "
                                    + cluster.bootstrapRecord().id() + '-' + id + ". "
                                    + report(group, survivor, hasAll, before).warning());
                    return cluster.attempts()
                            .repeat(
                                    TIMEOUT,
                                    () -> cluster.ask(cluster.livePeers().leaderOf(id), RescueInventory.CALL, id))
                            .thenApply(after -> after.lacking(before))
                            .exceptionally(failure -> before);
                });
    }

    private static RescueReport report(
            GroupRecord group, ReplicaRank survivor, boolean hasAll, RescueInventory inventory) {
        List<String> givenUp = group.servers().stream()
                .filter(server -> !server.equals(survivor.server()))
                .sorted()
                .toList();

        String warning = hasAll
                ? "Server '" + survivor.server() + "' has all that was acknowledged."
                : "What only " + givenUp
                        + " had is lost: messages after last_seq, whose sequences will be reused, the missing ones,"
                        + " and the latest acknowledgements, consumers, deletions and purges.";
        if (!inventory.leftOver().isEmpty()) {
            warning += " The server has missed that "
                    + inventory.leftOver().stream()
                            .map(RescueInventory.LeftOver::key)
                            .toList() + " have left the group: its copies of them are kept on disk, but not served.";
        }
        return new RescueReport(survivor.server(), givenUp, !hasAll, warning, inventory.streams());
    }
}
