package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.SiblingGroups;
import dev.natsbroker.broker.jetstream.meta.StepDownDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.PeerVitals;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.replica.LeaderTerm;
import dev.natsbroker.broker.replication.GroupStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Transfers this server's leaderships to other servers. Owned by the control lane. */
public final class LeadershipTransfer {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

    /** Outlasts the election of a meta leader. */
    private static final Duration HOME_TIMEOUT = Duration.ofSeconds(10);

    /** Between attempts to leave a slow disk: one that fails has stopped the streams in vain. */
    private static final Duration SLOW_DISK_PAUSE = Duration.ofSeconds(15);

    private static final Call<StepDownDecisions.Home, Long> CHANGE_HOME =
            new Call<>("change-home", StepDownDecisions.Home.class, Long.class);
    /** Streams that start together wait for each other. So in lame duck mode, further groups are served here until this many have moved. */
    private static final int STREAMS_AT_ONCE = 32;

    private static final String REQUESTED = "a step-down was requested";

    /** Why a server gives up all its leaderships. */
    enum Departure {
        SHUTDOWN("it is shutting down"),
        DISK_FULL("its disk is full"),
        REMOVAL("it was removed from the cluster");

        private final String reason;

        Departure(String reason) {
            this.reason = reason;
        }
    }

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final StreamQueries queries;
    private final MetaGroup meta;
    private final GroupMembership metaMembership;
    private final Runnable onChange;
    private final Consumer<StreamKey> review;
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /** The streams that are stepping down, with their successors. */
    private final Map<StreamKey, String> leaving = new HashMap<>();

    /** The term of the meta group that this server is handing over, or has handed over. */
    private @Nullable LeaderTerm endingTerm;

    private Set<ReplicatedStreamOwner> incomplete = Set.of();
    private long leftSlowDiskAt;
    private CompletableFuture<?> lastTurn = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> resigning = CompletableFuture.completedFuture(null);

    /**
     * @param onChange is notified when a group has stopped serving its streams, or has to serve them again
     * @param review starts a stream again if it may run
     */
    LeadershipTransfer(
            ClusterContext cluster,
            StreamOwners streamOwners,
            StreamQueries queries,
            MetaGroup meta,
            GroupMembership metaMembership,
            Runnable onChange,
            Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.queries = queries;
        this.meta = meta;
        this.metaMembership = metaMembership;
        this.onChange = onChange;
        this.review = review;
        this.leftSlowDiskAt = cluster.clusterClock().nanoTime();
    }

    void start(StepDownDecisions decisions) {
        cluster.answer(StepDown.ADD_GROUP, decisions::addGroup);
        cluster.answer(StepDown.BEGIN, decisions::begin);
        cluster.answer(CHANGE_HOME, decisions::changeHome);

        cluster.answer(StepDown.TRANSFER_LEADERSHIP, request -> {
            ReplicatedStreamOwner streamOwner = streamOwners.led().get(request.group());
            return streamOwner == null || !streamOwner.membership().successors().contains(request.server())
                    ? Retries.unavailable()
                    : stepDown(streamOwner, request.server());
        });
    }

    /**
     * Transfers the leadership of a single stream without affecting the other streams of its group: the stream {@linkplain Move#inPlace moves in
     * place} to a sibling group that the successor leads. Completes when that server serves it.
     */
    public CompletableFuture<Boolean> stepDown(StreamKey key, @Nullable Placement wanted) {
        if (!(streamOwners.require(key).streamOwner() instanceof ReplicatedStreamOwner streamOwner)) {
            return CompletableFuture.completedFuture(true);
        }
        StreamRecord stream = cluster.catalog().require(key);
        if (streamOwner.isHandingOver() || leaving.containsKey(key) || stream.movesInPlace()) {
            return Retries.unavailable();
        }
        SiblingGroups siblings = new SiblingGroups(cluster.catalog(), cluster.livePeers(), stream);
        String successor = siblings.bestOf(
                successorsOfStream(streamOwner.membership(), stream.assignment().copy(), wanted), leaving.values());
        boolean canMove = stream.move() == null && cluster.livePeers().leaderOf(MetaGroup.ID) != null;
        if (siblings.isAlone() && (siblings.ledBy(successor) == null || !canMove)) {
            return stepDown(streamOwner, successor);
        }
        if (!canMove) {
            throw (stream.move() == null
                            ? JetStreamError.CLUSTER_NOT_AVAILABLE
                            : JetStreamError.STREAM_MOVE_IN_PROGRESS)
                    .toException();
        }
        leaving.put(key, successor);
        StepDown stepDown = new StepDown(cluster, streamOwners, queries, review, stream, successor, leaving.values());
        stepDown.start();
        return stepDown.result().whenComplete((done, failure) -> leaving.remove(key));
    }

    /** Whether a stream of this server is stepping down. */
    boolean isSteppingDown() {
        return !leaving.isEmpty();
    }

    /** Transfers a group, and makes that server its home. Without a meta leader, the response does not wait for the latter. */
    private CompletableFuture<Boolean> stepDown(ReplicatedStreamOwner streamOwner, String server) {
        StepDownDecisions.Home home =
                new StepDownDecisions.Home(streamOwner.membership().group().id(), server);
        return transferGroup(streamOwner, server, REQUESTED)
                .thenCompose(isServed -> briefly(cluster.attempts()
                                .repeat(
                                        cluster.forWrites(HOME_TIMEOUT),
                                        () -> cluster.askMetaLeader(CHANGE_HOME, home)))
                        .thenApply(over -> isServed));
    }

    /** Waits for some work, but not for long. Never fails. */
    private CompletableFuture<?> briefly(CompletableFuture<?> work) {
        return CompletableFuture.anyOf(
                work.exceptionally(failure -> null), cluster.clusterClock().pause(SHORT_TIMEOUT, cluster.control()));
    }

    /** Transfers the leadership of a group with all its streams. Completes when that server serves them. */
    CompletableFuture<Boolean> transferGroup(ReplicatedStreamOwner streamOwner, String server, String reason) {
        return transferLeadership(streamOwner, server, reason)
                .thenCompose(done -> awaitSuccessor(streamOwner.membership()));
    }

    /** Transfers the leadership of the meta group to the next server by name, so that repeated step-downs reach every server. */
    public CompletableFuture<Boolean> stepDownMeta(@Nullable Placement wanted) {
        List<String> online = metaMembership.status().log().voters().stream()
                .filter(server ->
                        !server.equals(cluster.self()) && cluster.livePeers().isStaying(server))
                .filter(server -> cluster.catalog().serverNames(false).contains(server) && !isExtension(server))
                .toList();
        String next = nextByName(choose(metaMembership, online, wanted));
        // A leader that has just been elected may not have heard from that follower yet.
        return cluster.attempts()
                .await(SHORT_TIMEOUT, () -> metaSuccessors().contains(next))
                .thenCompose(isCurrent ->
                        refused(transferMeta(nextByName(choose(metaMembership, metaSuccessors(), wanted)), REQUESTED)))
                .thenCompose(done -> awaitSuccessor(metaMembership));
    }

    private String nextByName(List<String> servers) {
        return Collections.min(
                servers,
                Comparator.comparing((String server) -> server.compareTo(cluster.self()) < 0)
                        .thenComparing(server -> server));
    }

    /** The requests in flight are decided first: nobody would know whether the successor commits them. */
    private CompletableFuture<?> transferMeta(String server, String reason) {
        endingTerm = meta.term();
        CompletableFuture<?> transfer = new RequestDrain(cluster)
                .await()
                .thenCompose(drained -> cluster.attempts().await(SHORT_TIMEOUT, () -> !queries.holdUpDecisions()))
                .thenCompose(checked -> briefly(meta.lastDecision()))
                .thenCompose(decided -> metaMembership.transferLeadership(server, reason))
                .whenComplete((done, failure) -> endingTerm = failure == null ? endingTerm : null);
        streamOwners.trackTransfer(MetaGroup.ID, transfer);
        return transfer;
    }

    /** Whether this server leaves new requests for a group to the successor that it is handing over to. */
    public boolean leavesRequestsOf(long group) {
        ReplicatedStreamOwner streamOwner = streamOwners.led().get(group);
        return group == MetaGroup.ID
                ? endingTerm != null && endingTerm.equals(meta.term())
                : streamOwner != null && streamOwner.isHandingOver();
    }

    /** Whether this server is handing over a stream, or for null the meta group, or has just done so: others may still consider it the leader. */
    public boolean isHandingOver(@Nullable StreamRecord stream) {
        if (stream == null) {
            return streamOwners.hasHandedOver(MetaGroup.ID);
        }
        return streamOwners.hasHandedOver(stream.assignment().group())
                || stream.frozenAt() != 0 && streamOwners.of(stream.assignment()) != null;
    }

    /** Transfers every leadership for which there is a successor. Never fails. */
    CompletableFuture<?> resignAll(Departure departure) {
        if (resigning.isDone()) {
            LivePeers peers = cluster.livePeers();
            UnaryOperator<List<String>> choice = successors -> peers.warmestOf(peers.bestOf(successors));
            resign(departure.reason, choice, departure == Departure.SHUTDOWN ? STREAMS_AT_ONCE : Integer.MAX_VALUE);
        }
        return resigning;
    }

    /** The same for a server that stops now, and so has no time for one group after the other. */
    CompletableFuture<?> resignAtOnce() {
        boolean isInTurns = !lastTurn.isDone();
        stopping.complete(null);
        CompletableFuture<?> round = resignAll(Departure.SHUTDOWN);
        // A group may have found a successor since its turn, or have come to this server.
        return isInTurns ? round.thenCompose(over -> resignAll(Departure.SHUTDOWN)) : round;
    }

    /** @param choice selects among the servers that can take over a group */
    private void resign(String reason, UnaryOperator<List<String>> choice, int streamsAtOnce) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        lastTurn = CompletableFuture.completedFuture(null);
        int streams = 0;
        for (ReplicatedStreamOwner streamOwner : List.copyOf(streamOwners.led().values())) {
            int index = all.size();
            CompletableFuture<Boolean> transfer =
                    lastTurn.thenCompose(due -> resign(streamOwner, reason, choice, index));
            all.add(transfer);
            streams += streamOwner.streamCount();
            if (streams >= streamsAtOnce) {
                streams = 0;
                lastTurn = turnAfter(transfer, streamOwner.membership());
            }
        }
        if (meta.isLeader()) {
            choice.apply(metaSuccessors()).stream()
                    .findFirst()
                    .map(server -> transferMeta(server, reason))
                    .ifPresent(all::add);
        }
        resigning =
                CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).exceptionally(failure -> null);
    }

    /** Completes with whether the group has gone to another server. The groups take their successors in turn, by {@code index}. */
    private CompletableFuture<Boolean> resign(
            ReplicatedStreamOwner streamOwner, String reason, UnaryOperator<List<String>> choice, int index) {
        List<String> successors = choice.apply(streamOwner.membership().successors());
        return successors.isEmpty() || !streamOwners.led().containsValue(streamOwner)
                ? CompletableFuture.completedFuture(false)
                : transferLeadership(streamOwner, successors.get(index % successors.size()), reason)
                        .handle((done, failure) -> failure == null);
    }

    private CompletableFuture<?> turnAfter(CompletableFuture<Boolean> transfer, GroupMembership membership) {
        return CompletableFuture.anyOf(
                stopping, transfer.thenCompose(hasGone -> hasGone ? awaitSuccessor(membership) : transfer));
    }

    /**
     * A leaf node may win an election, since it may have the only complete log, but then transfers the leadership: its connection is the first
     * to fail.
     */
    void leaveMetaToHub() {
        if (meta.isLeader() && resigning.isDone() && isExtension(cluster.self())) {
            metaSuccessors().stream()
                    .findFirst()
                    .ifPresent(server -> resigning = transferMeta(server, "the meta group belongs on the hub")
                            .exceptionally(failure -> null));
        }
    }

    /**
     * Streams wait while their leader repairs them. That usually takes a moment; if it lasts from one review to the next, a complete replica
     * takes over.
     */
    void leaveToCompleteReplicas() {
        Set<ReplicatedStreamOwner> before = incomplete;
        incomplete = streamOwners.led().values().stream()
                .filter(streamOwner -> streamOwner.membership().repairsServedStreams())
                .collect(Collectors.toCollection(LinkedHashSet::new));
        for (ReplicatedStreamOwner streamOwner : incomplete) {
            if (before.contains(streamOwner)) {
                streamOwner.membership().successors().stream()
                        .findFirst()
                        .ifPresent(server -> transferLeadership(streamOwner, server, "its own replica is incomplete"));
            }
        }
    }

    /** A leader whose disk is slow or fails holds up its streams, whereas the majority does without such a follower. */
    void leaveToQuickDisks() {
        LivePeers peers = cluster.livePeers();
        PeerVitals own = peers.vitalsOf(cluster.self());
        if (!resigning.isDone()
                || !(own.isDiskSlow() || own.isDiskFailing())
                || !cluster.clusterClock().hasPassed(SLOW_DISK_PAUSE, leftSlowDiskAt)) {
            return;
        }
        leftSlowDiskAt = cluster.clusterClock().nanoTime();
        resign(
                own.isDiskFailing() ? "its disk fails" : "its disk is slow",
                successors -> peers.bestOf(successors.stream()
                        .filter(server -> peers.vitalsOf(server).canRelieve(own))
                        .toList()),
                Integer.MAX_VALUE);
    }

    private List<String> metaSuccessors() {
        return metaMembership.successors().stream()
                .filter(server -> !isExtension(server))
                .toList();
    }

    private boolean isExtension(String server) {
        Heartbeat heard = cluster.livePeers().online().get(server);
        return heard != null && heard.isExtension();
    }

    private CompletableFuture<?> transferLeadership(ReplicatedStreamOwner streamOwner, String server, String reason) {
        CompletableFuture<?> transfer = streamOwner.transferLeadership(server, reason, onChange);
        streamOwners.trackTransfer(streamOwner.membership().group().id(), transfer);
        return refused(transfer);
    }

    private static CompletableFuture<?> refused(CompletableFuture<?> transfer) {
        return transfer.exceptionally(failure -> {
            throw JetStreamError.RAFT_GENERAL.toException("the other server did not take over: "
                    + Retries.causeOf(failure).getMessage());
        });
    }

    private CompletableFuture<Boolean> awaitSuccessor(GroupMembership membership) {
        return cluster.attempts().await(cluster.forWrites(TIMEOUT), () -> {
            String leader = cluster.livePeers().leaderOf(membership.group().id());
            return leader != null && !leader.equals(cluster.self());
        });
    }

    /** The servers that can take over a single stream, in any order; other streams of the group may be incomplete there. */
    private List<String> successorsOfStream(GroupMembership membership, long store, @Nullable Placement wanted) {
        Set<String> members = cluster.catalog().serverNames(false);
        List<String> able = membership.status().log().followers().stream()
                .filter(ClusterInfos::isCurrent)
                .map(GroupStatus.Follower::server)
                .filter(server -> members.contains(server)
                        && cluster.livePeers().isOnline(server)
                        && cluster.livePeers().isStaying(server))
                .filter(server -> !membership.progressOn(server).incomplete().containsKey(store))
                .toList();
        return choose(membership, able, wanted);
    }

    private List<String> choose(GroupMembership membership, List<String> able, @Nullable Placement wanted) {
        String preferred = wanted == null ? "" : wanted.preferred();
        if (preferred.equals(cluster.self())) {
            throw JetStreamError.CLUSTER_NO_PEERS.toException(
                    "preferred server \"" + preferred + "\" is already leader");
        }
        if (!preferred.isEmpty() && !membership.status().log().voters().contains(preferred)) {
            throw JetStreamError.CLUSTER_NO_PEERS.toException("preferred server \"" + preferred + "\" not known");
        }
        List<String> successors = able.stream()
                .filter(server -> wanted == null || suits(server, wanted))
                .toList();
        if (successors.isEmpty()) {
            throw JetStreamError.CLUSTER_NO_PEERS.toException("no replacement peer connected");
        }
        return cluster.livePeers().bestOf(successors);
    }

    private boolean suits(String server, Placement wanted) {
        ServerProfile profile =
                Objects.requireNonNull(cluster.catalog().servers().get(server)).profile();
        return (wanted.preferred().isEmpty() || wanted.preferred().equals(server))
                && (wanted.cluster().isEmpty() || wanted.cluster().equals(profile.cluster()))
                && wanted.tags().stream().allMatch(profile::hasTag);
    }
}
