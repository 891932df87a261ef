package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.meta.CatalogChange;
import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.operation.Operation;
import dev.natsbroker.broker.operation.OperationState;
import dev.natsbroker.broker.replication.GroupStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Continues the meta group without a majority, from the best replica that is left: automatically if the other of two voters has lost its log,
 * and otherwise when an operator has lowered the quorum. Owned by the control lane.
 */
public final class MetaRescue {
    /** The states of an operator's rescue. A restart forgets it, but not an epoch that it has begun. */
    enum Step implements OperationState<Step> {
        /** The quorum is lowered, until that many servers are connected. */
        LOWERED,
        /** A new epoch has begun, and the survivor's replica is opened as its only member. */
        CONTINUING,
        /** The group has a leader, or the time is over. */
        ENDED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case LOWERED -> Set.of(CONTINUING, ENDED);
                case CONTINUING -> Set.of(ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    private final class Request extends Operation<Step> {
        private final int quorum;

        Request(int quorum) {
            super(
                    cluster.control().operations(),
                    cluster.clusterClock()::nanoTime,
                    "meta rescue",
                    "",
                    "",
                    Step.LOWERED);
            this.quorum = quorum;
        }

        boolean hasExpired() {
            return age().compareTo(LOWERED_FOR) >= 0;
        }

        @Override
        protected String awaited(Step step) {
            return step == Step.LOWERED ? quorum + " servers with a replica" : "the election of the survivor";
        }
    }

    /** As in nats-server. */
    private static final Duration LOWERED_FOR = Duration.ofMinutes(5);

    /** Requests the catalog of the epoch with the given id. */
    private static final Call<Long, CatalogChange> CATALOG = new Call<>("catalog", Long.class, CatalogChange.class);

    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    private final ClusterContext cluster;
    private final StoreIdentity identity;
    private final MetaGroup state;
    private final GroupMembership membership;
    private final Runnable heartbeat;
    private @Nullable Request request;
    private Duration pause = REPORT_AFTER;
    private long since;
    private boolean isExamining;
    private boolean isFetching;
    private boolean isClosed;

    /** @param heartbeat schedules a heartbeat that announces a new epoch */
    MetaRescue(ClusterContext cluster, StoreIdentity identity, MetaGroup state, Runnable heartbeat) {
        this.cluster = cluster;
        this.identity = identity;
        this.state = state;
        this.heartbeat = heartbeat;
        this.since = cluster.clusterClock().nanoTime();
        this.membership =
                new GroupMembership(cluster, identity, groupOf(identity.epoch()), replicaOf(identity.epoch()));
    }

    void start() {
        cluster.answer(
                CATALOG,
                epoch -> epoch == identity.epoch().id()
                        ? CompletableFuture.completedFuture(state.snapshot())
                        : Retries.unavailable());
    }

    /** This server's membership in the meta group of the current epoch. */
    GroupMembership membership() {
        return membership;
    }

    private GroupRecord groupOf(MetaEpoch epoch) {
        Continuation how = epoch.continuation();
        return how == null
                ? new GroupRecord(
                        MetaGroup.ID,
                        cluster.bootstrapRecord().initialMembers(),
                        cluster.bootstrapRecord().firstLeader())
                : new GroupRecord(
                        MetaGroup.ID, Continuation.withoutStores(Set.of(how.survivor())), how.survivor(), how);
    }

    private Replica replicaOf(MetaEpoch epoch) {
        String name = MetaEpoch.nameOf(epoch.id());
        state.enter(epoch);
        return new Replica(
                cluster.replicas(),
                cluster.control(),
                cluster.bootstrapRecord().id() + '-' + name,
                cluster.directory().resolve(name),
                state);
    }

    /**
     * Lets {@code quorum} voters continue without the others, as soon as they are connected.
     *
     * @return the previous quorum
     * @throws JetStreamException 10224 if that cannot or need not be done
     */
    public int lowerQuorum(long quorum) {
        ReplicaRank own = ReplicaRank.of(cluster.self(), identity.store(), membership);
        int voters = own.voters().isEmpty()
                ? cluster.bootstrapRecord().initialMembers().size()
                : own.voters().size();
        int before = isLowered() ? loweredQuorum() : voters / 2 + 1;
        String denial = quorum < 1 || quorum > before
                ? "raft: rescue quorum must be between 1 and current quorum"
                : denial(own);
        if (denial != null) {
            throw JetStreamError.CLUSTER_RESCUE.toException(denial);
        }
        advanceTo(Step.ENDED);
        request = new Request((int) quorum);
        request.start();
        cluster.log()
                .warn("JetStream: unsafe quorum rescue applied, quorum lowered " + before + " -> " + quorum + " for "
                        + LOWERED_FOR.toMinutes() + " minutes");
        cluster.advisories()
                .publish(null, ClusterAdvisory.metaRescue(cluster.server(), before, (int) quorum, cluster.name()));
        return before;
    }

    /** The server that answers. */
    public ServerNames server() {
        return cluster.server();
    }

    private @Nullable String denial(ReplicaRank own) {
        if (own.isLed() || cluster.livePeers().leaderOf(MetaGroup.ID) != null) {
            return "raft: leader is known";
        }
        if (own.isEmpty()) {
            return "raft: log is empty";
        }
        // A server that lost its vote with its log, or was about to be admitted, may be the only one left.
        if (!own.isVoter() && cluster.catalog().serverNames(true).contains(cluster.self())) {
            return "raft: not a voting member";
        }
        return cluster.releases().objectionToRescue();
    }

    /** The quorum that an operator has allowed; 0 if there is none, or the group has continued. */
    int loweredQuorum() {
        return request != null && request.state() == Step.LOWERED && !request.hasExpired() ? request.quorum : 0;
    }

    private boolean isLowered() {
        return loweredQuorum() > 0;
    }

    /** Other servers, and a group of two, continue without a request. */
    private void advanceTo(Step next) {
        if (request != null && request.state().successors().contains(next)) {
            request.moveTo(next);
        }
    }

    /** Called about once a second. */
    void review() {
        examine();
        advise();
        fetchMissedRescue();
    }

    private void examine() {
        if (cluster.livePeers().leaderOf(MetaGroup.ID) != null || request != null && request.hasExpired()) {
            advanceTo(Step.ENDED);
            request = null;
        } else if (!isExamining
                && membership.isOpen()
                && (isLowered() || membership.status().log().voters().size() == 2)) {
            isExamining = true;
            MetaEpoch epoch = identity.epoch();
            ReplicaRank.gather(
                            cluster, MetaGroup.ID, cluster.livePeers().online().keySet())
                    .thenAccept(standings -> consider(epoch, standings))
                    .whenComplete((done, failure) -> isExamining = false);
        }
    }

    /** Only the best replica acts, so that servers which see each other continue together. */
    private void consider(MetaEpoch epoch, List<ReplicaRank> standings) {
        ReplicaRank best = standings.stream().max(ReplicaRank.BY_WORTH).orElse(null);
        boolean isStuck = best != null
                && (best.isVoter() || !best.isEmpty())
                && !best.hasMajorityAmong(standings)
                && standings.stream()
                        .allMatch(each -> !each.isLed() && each.group().equals(best.group()));
        if (best == null
                || !isStuck
                || !best.server().equals(cluster.self())
                || !best.isLoaded()
                || !epoch.equals(identity.epoch())) {
            return;
        }
        List<ReplicaRank> others =
                standings.stream().filter(each -> !each.equals(best)).toList();
        // A third server that votes may know of members that this one has missed.
        boolean isLossless =
                best.hasAllCommitted() && best.covers(others) && others.stream().noneMatch(ReplicaRank::isVoter);
        List<ReplicaRank> members = others.stream()
                .filter(each -> !best.isVoter() || best.voters().contains(each.server()))
                .toList();
        if (isLowered() && members.size() + 1 >= loweredQuorum()
                || isLossless && members.stream().anyMatch(ReplicaRank::hasLostLog)) {
            long id = cluster.hosting().setup().random().nextLong(1, Long.MAX_VALUE);
            follow(epoch.next(
                    id,
                    new Continuation(
                            epoch.id(), membership.group().initialMembers(), best.server(), best.store(), isLossless)));
        }
    }

    /** Switches to an epoch if it is later than this server's. */
    void follow(MetaEpoch epoch) {
        Continuation how = epoch.continuation();
        if (how == null || isClosed || !epoch.isAfter(identity.epoch())) {
            return;
        }
        try {
            identity.enter(epoch);
        } catch (IOException e) {
            cluster.log()
                    .error("JetStream: cannot record in " + cluster.directory()
                            + " that the meta group is continued, will retry; check the disk and its free space: "
                            + e);
            return;
        }
        cluster.log()
                .warn(
                        "JetStream: the meta group has lost its majority, and continues from server '" + how.survivor()
                                + "'"
                                + (how.isLossless()
                                        ? ", which has all committed changes"
                                        : ". Changes of streams that it has missed are lost: check the streams, and remove the servers that are gone"));
        advanceTo(Step.CONTINUING);
        membership.replace(groupOf(epoch), () -> replicaOf(epoch));
        heartbeat.run();
    }

    /**
     * Fetches the catalog from another server when this server has missed a rescue and does not follow the meta group, usually because it was
     * removed. Otherwise it would keep serving replicas that the cluster has abandoned.
     */
    private void fetchMissedRescue() {
        GroupStatus log = membership.status().log();
        if (isFetching || log.leader() != null && log.voters().contains(cluster.self())) {
            return;
        }
        MetaEpoch epoch = identity.epoch();
        cluster.livePeers().online().entrySet().stream()
                .filter(other -> knowsLaterRescue(other.getValue(), epoch))
                .findFirst()
                .ifPresent(other -> fetch(other.getKey(), epoch));
    }

    private boolean knowsLaterRescue(Heartbeat other, MetaEpoch epoch) {
        return other.recovery().epoch().equals(epoch)
                && other.recovery().rescuedAt() > cluster.catalog().revision();
    }

    private void fetch(String server, MetaEpoch epoch) {
        isFetching = true;
        cluster.ask(server, CATALOG, epoch.id()).whenComplete((snapshot, failure) -> {
            isFetching = false;
            if (failure == null && epoch.equals(identity.epoch())) {
                state.learn(snapshot);
            }
        });
    }

    /** Logs advice for the operator while the meta group has no leader. */
    private void advise() {
        GroupStatus log = membership.status().log();
        if (log.leader() != null || cluster.livePeers().leaderOf(MetaGroup.ID) != null) {
            pause = REPORT_AFTER;
            since = cluster.clusterClock().nanoTime();
        } else if (cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(cluster.forWrites(pause)), since)) {
            pause = REPORT_INTERVAL;
            since = cluster.clusterClock().nanoTime();
            String voters =
                    log.voters().contains(cluster.self()) ? new TreeSet<>(log.voters()).toString() : "its servers";
            cluster.log()
                    .warn("JetStream: the meta group has no leader: a majority of " + voters
                            + " has to run with its data and be connected, and "
                            + cluster.livePeers().online().keySet()
                            + " are online" + adviceOnLoss()
                            + adviceOnDistance(log));
        }
    }

    /** The members of a takeover are just being started, and have nothing to rescue. */
    private String adviceOnLoss() {
        return cluster.livePeers().isAnyTakingOver() ? "" : ". If that majority is permanently lost, send META.RESCUE";
    }

    /** Votes that arrive after an election has timed out do not count. */
    private String adviceOnDistance(GroupStatus log) {
        long online =
                log.voters().stream().filter(cluster.livePeers()::isOnline).count();
        return online > log.voters().size() / 2
                ? ". If the servers are far apart, raise jetstream.election_timeout to three times their round trip"
                : "";
    }

    void close() {
        isClosed = true;
    }
}
