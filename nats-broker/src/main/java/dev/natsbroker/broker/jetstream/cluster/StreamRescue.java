package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamCopy;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Attempts;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Continues the group of a stream from its best replica, when an operator says that the majority is gone for good. Used on the control lane. */
public final class StreamRescue {

    private record Contents(List<RescueReport.Kept> streams) {}

    private static final Call<Long, Contents> CONTENTS = new Call<>("contents", Long.class, Contents.class);
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    private final ClusterContext cluster;
    private final MetaContext meta;
    private final Groups groups;

    StreamRescue(ClusterContext cluster, MetaContext meta, Groups groups) {
        this.cluster = cluster;
        this.meta = meta;
        this.groups = groups;
    }

    void start() {
        cluster.answer(CONTENTS, this::contentsHere);
    }

    /**
     * Asked of the meta leader.
     *
     * @param isDryRun whether only to tell what would happen
     * @return fails with 10224 if the stream needs no rescue, or none is possible
     */
    public CompletableFuture<RescueReport> rescue(StreamKey key, boolean isDryRun) {
        GroupRecord group = cluster.catalog()
                .groups()
                .get(cluster.catalog().require(key).site().group());
        if (group == null) {
            throw refusal("the stream has one replica: start its server, or restore it from a backup");
        }
        return ReplicaStanding.gather(cluster, group.id(), group.servers())
                .exceptionally(failure -> {
                    throw refusal(
                            "not all of " + new TreeSet<>(group.servers())
                                    + " that are online tell what they hold: try again when they have started, and upgrade older versions");
                })
                .thenCompose(standings -> {
                    ReplicaStanding best = survivorOf(group, standings);
                    return cluster.ask(best.server(), CONTENTS, group.id())
                            .thenCompose(before -> isDryRun
                                    ? CompletableFuture.completedFuture(before)
                                    : carryOut(group, best, before))
                            .thenApply(contents -> report(group, best, contents));
                });
    }

    private static ReplicaStanding survivorOf(GroupRecord group, List<ReplicaStanding> standings) {
        if (standings.stream().anyMatch(each -> each.isLed() && !each.isOnHold())) {
            throw refusal("the stream has a leader");
        }
        ReplicaStanding best = standings.stream()
                .filter(each -> !each.isEmpty())
                .max(ReplicaStanding.BY_WORTH)
                .orElseThrow(
                        () -> refusal(
                                "none of " + new TreeSet<>(group.servers())
                                        + " is online with data of the stream: start one that has its disk, or restore the stream from a backup"));
        if (best.isOnHold() ? standings.size() > group.servers().size() / 2 : best.hasMajorityAmong(standings)) {
            throw refusal("a majority of the stream's servers is online, and it continues by itself");
        }
        if (!best.isLoaded()) {
            throw refusal("server '" + best.server()
                    + "' has the best replica, but has not loaded it: see its log, and try again");
        }
        return best;
    }

    private static JetStreamException refusal(String reason) {
        return JetStreamError.CLUSTER_RESCUE.toException(reason);
    }

    /** The end of the survivor's log counts only when it leads. If that takes long, the answer tells what it had before. */
    private CompletableFuture<Contents> carryOut(GroupRecord group, ReplicaStanding best, Contents before) {
        Set<String> servers = new TreeSet<>(group.servers());
        servers.retainAll(cluster.catalog().serverNames(false));
        servers.removeIf(server -> !cluster.roster().isOnline(server));
        servers.add(best.server());
        return new RescueDecisions(meta)
                .continueGroup(
                        new Continuation(group.id(), group.founders(), best.server(), best.store(), false), servers)
                .thenCompose(id -> {
                    cluster.log()
                            .warn("JetStream: group " + best.group() + " is rescued, and continues as "
                                    + cluster.charter().id() + '-' + id + ". "
                                    + report(group, best, before).warning());
                    return cluster.attempts()
                            .repeat(PATIENCE, () -> cluster.ask(cluster.roster().leaderOf(id), CONTENTS, id))
                            .exceptionally(failure -> before);
                });
    }

    private static RescueReport report(GroupRecord group, ReplicaStanding best, Contents contents) {
        List<String> givenUp = group.servers().stream()
                .filter(server -> !server.equals(best.server()))
                .sorted()
                .toList();
        String warning = best.hasAllCommitted()
                ? "Server '" + best.server() + "' has all that was acknowledged."
                : "What only " + givenUp
                        + " had is lost: messages after last_seq, whose sequences will be given again, the missing ones,"
                        + " and the latest acknowledgements, consumers, deletions and purges.";
        return new RescueReport(best.server(), givenUp, !best.hasAllCommitted(), warning, contents.streams);
    }

    private CompletableFuture<Contents> contentsHere(long id) {
        Groups.Joined group = groups.joined().get(id);
        if (group == null) {
            return Attempts.unavailable();
        }
        Map<Long, Long> missing = group.streams().progress().incomplete();
        List<CompletableFuture<RescueReport.Kept>> kept = cluster.catalog().streams().stream()
                .filter(stream -> stream.site().group() == id)
                .sorted(Comparator.comparing(StreamRecord::account)
                        .thenComparing(stream -> stream.config().name()))
                .map(stream -> keptOf(
                        stream.key(),
                        group.streams().copy(stream.site().copy()),
                        missing.getOrDefault(stream.site().copy(), 0L)))
                .toList();
        return CompletableFuture.allOf(kept.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        new Contents(kept.stream().map(CompletableFuture::join).toList()));
    }

    private static CompletableFuture<RescueReport.Kept> keptOf(StreamKey key, @Nullable StreamCopy copy, long missing) {
        if (copy == null) { // the survivor has missed its creation
            return CompletableFuture.completedFuture(
                    new RescueReport.Kept(key.account(), key.name(), 0, 0, StreamInfos.timeOf(0), 0));
        }
        return copy.ask(() -> new RescueReport.Kept(
                key.account(),
                key.name(),
                copy.store().messages(),
                copy.store().lastSequence(),
                StreamInfos.timeOf(copy.store().lastTimeNanos()),
                missing));
    }
}
