package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.operation.OperationState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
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
    private RescueInventory inventory = new RescueInventory(List.of(), List.of());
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
        decisions.requireSupport(Set.of(), false);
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
        return cluster.ask(server, RescueInventory.CALL, groupId)
                .thenAccept(found -> inventory = state() == Step.ELECTING ? found.lacking(inventory) : found);
    }

    private CompletableFuture<Void> continueGroup() {
        ReplicaRank from = survivor();
        Set<String> servers = new TreeSet<>(group.servers());
        servers.retainAll(cluster.catalog().serverNames(false));
        servers.removeIf(server -> !cluster.livePeers().isOnline(server));
        servers.add(from.server());
        Continuation how = new Continuation(group.id(), group.initialMembers(), from.server(), from.store(), false);
        List<Long> kept = inventory.leftOver().stream()
                .map(RescueInventory.LeftOver::copy)
                .toList();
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
                    + inventory.leftOver().stream()
                            .map(RescueInventory.LeftOver::key)
                            .toList() + " have left the group: its copies of them are kept on disk, but not served.";
        }
        return new RescueReport(from, givenUp, !hasAll, warning, inventory.streams());
    }
}
