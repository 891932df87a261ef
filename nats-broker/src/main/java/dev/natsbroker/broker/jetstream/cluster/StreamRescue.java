package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.cluster.RescueReport.Kept;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.operation.OperationState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Continues the group of a stream from its best replica, when an operator says that the majority is permanently lost. It runs on the meta leader,
 * and changes nothing but by one decision: if that server fails, the group is either continued or as it was. Owned by the control lane.
 */
final class StreamRescue extends ClusterOperation<StreamRescue.Step> {
    enum Step implements OperationState<Step> {
        /** The replicas that are online say how far they are. */
        RANKING,
        /** The survivor says what it holds. A dry run ends with that. */
        SURVEYING,
        /** The catalog replaces the group. */
        CONTINUING,
        /** The end of the survivor's log counts only once it leads. If that takes long, the report has its earlier inventory. */
        ELECTING,
        DONE,
        FAILED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case RANKING -> Set.of(SURVEYING, FAILED);
                case SURVEYING -> Set.of(CONTINUING, DONE, FAILED);
                case CONTINUING -> Set.of(ELECTING, FAILED);
                case ELECTING -> Set.of(DONE);
                case DONE, FAILED -> Set.of();
            };
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final RescueDecisions decisions;
    private final GroupRecord group;
    private final String wanted;
    private final boolean isDryRun;
    private @Nullable ReplicaRank survivor;
    private boolean hasAll;
    private Inventory inventory = new Inventory(List.of(), List.of());
    private long nextGroup;

    /** See {@link ClusterMember#rescue}. */
    StreamRescue(ClusterContext cluster, RescueDecisions decisions, StreamKey key, String wanted, boolean isDryRun) {
        super(cluster, "rescue", key, Step.RANKING, Step.FAILED);
        GroupRecord found = cluster.catalog()
                .groups()
                .get(cluster.catalog().require(key).assignment().group());
        if (found == null) {
            throw rejection("the stream has one replica: start its server, or restore it from a backup");
        }
        String objection = cluster.releases().objectionToRescue();
        if (objection != null) {
            throw rejection(objection);
        }
        this.decisions = decisions;
        this.group = found;
        this.wanted = wanted;
        this.isDryRun = isDryRun;
    }

    @Override
    protected CompletableFuture<Step> work(Step step) {
        return switch (step) {
            case RANKING ->
                then(
                        ReplicaRank.gather(cluster, group.id(), group.servers())
                                .exceptionally(failure -> null)
                                .thenAccept(this::choose),
                        Step.SURVEYING);
            case SURVEYING -> then(survey(survivor().server(), group.id()), isDryRun ? Step.DONE : Step.CONTINUING);
            case CONTINUING -> then(continueGroup(), Step.ELECTING);
            case ELECTING ->
                insist(TIMEOUT, () -> survey(cluster.livePeers().leaderOf(nextGroup), nextGroup))
                        .handle((surveyed, failure) -> Step.DONE);
            case DONE, FAILED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    protected String awaited(Step step) {
        return switch (step) {
            case RANKING -> "the replicas on " + new TreeSet<>(group.servers());
            case CONTINUING -> "a quorum of the meta group";
            case SURVEYING, ELECTING, DONE, FAILED -> "server '" + survivor().server() + "'";
        };
    }

    private ReplicaRank survivor() {
        return Objects.requireNonNull(survivor);
    }

    /** @param standings null if a server has not responded */
    private void choose(@Nullable List<ReplicaRank> standings) {
        if (standings == null) {
            throw rejection("not all of " + new TreeSet<>(group.servers())
                    + " that are online have reported their state: try again when they have started");
        }
        survivor = bestOf(standings);
        hasAll = survivor.hasAllCommitted() && survivor.isComplete() && survivor.covers(standings);
    }

    private ReplicaRank bestOf(List<ReplicaRank> standings) {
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
        ReplicaRank chosen = candidates.stream()
                .filter(each -> each.server().equals(wanted.isEmpty() ? best.server() : wanted))
                .findFirst()
                .orElseThrow(() -> rejection(
                        "server '" + wanted + "' is not online with data of the stream: name one of " + names));
        if (!chosen.isLoaded()) {
            throw rejection("server '" + chosen.server() + "' has not loaded its replica: see its log, and try again");
        }
        return chosen;
    }

    private static JetStreamException rejection(String reason) {
        return JetStreamError.CLUSTER_RESCUE.toException(reason);
    }

    private CompletableFuture<Void> survey(@Nullable String server, long groupId) {
        return cluster.ask(server, Inventory.CALL, groupId)
                .thenAccept(found -> inventory = state() == Step.ELECTING ? found.lacking(inventory) : found);
    }

    private CompletableFuture<Void> continueGroup() {
        ReplicaRank from = survivor();
        Set<String> servers = new TreeSet<>(group.servers());
        servers.retainAll(cluster.catalog().serverNames(false));
        servers.removeIf(server -> !cluster.livePeers().isOnline(server));
        servers.add(from.server());
        Continuation how = new Continuation(group.id(), group.initialMembers(), from.server(), from.store(), false);
        List<Long> kept =
                inventory.leftOver().stream().map(Inventory.LeftOver::copy).toList();
        return decisions.continueGroup(how, servers, kept).thenAccept(id -> {
            nextGroup = id;
            cluster.log()
                    .warn("JetStream: group " + from.group() + " is rescued, and continues as "
                            + cluster.bootstrapRecord().id() + '-' + id + ". " + report().warning());
        });
    }

    RescueReport report() {
        String from = survivor().server();
        List<String> givenUp = group.servers().stream()
                .filter(server -> !server.equals(from))
                .sorted()
                .toList();

        String warning = hasAll
                ? "Server '" + from + "' has all that was acknowledged."
                : "What only " + givenUp
                        + " had is lost: messages after last_seq, whose sequences will be reused, the missing ones,"
                        + " and the latest acknowledgements, consumers, deletions and purges.";
        if (!inventory.leftOver().isEmpty()) {
            warning += " The server has missed that "
                    + inventory.leftOver().stream().map(Inventory.LeftOver::key).toList()
                    + " have left the group: its copies of them are kept on disk, but not served.";
        }
        return new RescueReport(from, givenUp, !hasAll, warning, inventory.streams());
    }

    /**
     * What a replica holds, for the rescue of its group.
     *
     * @param streams the streams that the catalog has in the group
     * @param leftOver copies of streams that have left the group without this replica noticing, and that may be gone where they went
     */
    record Inventory(List<Kept> streams, List<LeftOver> leftOver) {
        /** Requests the inventory of the group with the given id. */
        static final Call<Long, Inventory> CALL = new Call<>("inventory", Long.class, Inventory.class);

        /** @param copy its number */
        record LeftOver(StreamKey key, long copy) {}

        /** The inventory of this server's replica. Called on the control lane. */
        static CompletableFuture<Inventory> of(ClusterContext cluster, Groups.Joined group) {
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
                    .thenApply(all -> new Inventory(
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
            GroupRecord group =
                    cluster.catalog().groups().get(stream.assignment().group());
            boolean isRescued = group != null
                    && group.continuation() != null
                    && !group.continuation().isLossless();
            return isRescued || stream.assignment().leaderIn(cluster.livePeers()) == null;
        }

        /**
         * A copy with the missing counts from {@code before}: a replica that cannot be repaired abandons missing messages immediately, and then
         * reports none.
         */
        Inventory lacking(Inventory before) {
            Map<StreamKey, Long> missing =
                    before.streams.stream().collect(Collectors.toMap(Inventory::keyOf, Kept::missing));
            List<Kept> kept = new ArrayList<>();
            for (Kept each : streams) {
                long most = Math.max(each.missing(), missing.getOrDefault(keyOf(each), 0L));
                kept.add(new Kept(each.account(), each.name(), each.messages(), each.lastSeq(), each.lastTs(), most));
            }
            return new Inventory(kept, before.leftOver);
        }

        private static StreamKey keyOf(Kept stream) {
            return new StreamKey(stream.account(), stream.name());
        }
    }
}
