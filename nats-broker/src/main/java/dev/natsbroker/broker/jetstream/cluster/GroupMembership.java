package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.ReplicaProgress;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.jetstream.replica.ReplicaTransfer;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This server's membership in one group: opens the replica, with retries, and closes it. Owned by the control lane. */
final class GroupMembership {
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final ClusterContext cluster;
    private final StoreIdentity identity;
    private final boolean isNew;
    private volatile GroupRecord group;
    private volatile Replica replica;
    private CompletableFuture<Void> opening = CompletableFuture.completedFuture(null);
    private volatile boolean isOpen;
    private volatile boolean hadEmptyLog;
    private boolean isClosed;

    GroupMembership(ClusterContext cluster, StoreIdentity identity, GroupRecord group, Replica replica) {
        this.cluster = cluster;
        this.identity = identity;
        this.isNew = !identity.hasTakenPart(group);
        this.group = group;
        this.replica = replica;
    }

    GroupRecord group() {
        return group;
    }

    /** Thread-safe. */
    ReplicaStatus status() {
        return replica.status();
    }

    /** Since when this server leads the group; null if it does not. Thread-safe. */
    @Nullable
    Instant leaderSince() {
        return replica.leaderSince();
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Whether the group continues another one, and has not admitted a majority of its servers yet. Thread-safe. */
    boolean lacksMembers() {
        return group.continuation() != null
                && status().log().voters().size() <= group.servers().size() / 2;
    }

    /** Opens the replica once its predecessor is closed. */
    void openAfter(CompletableFuture<?> earlierClosed) {
        opening =
                cluster.onControl(earlierClosed.exceptionally(failure -> null)).thenCompose(closed -> tryToOpen());
    }

    /** Closes the replica, and opens another one in its place: the meta group has a new epoch. */
    void replace(GroupRecord nextGroup, Supplier<Replica> next) {
        isOpen = false;
        openAfter(
                cluster.onControl(opening.thenCompose(done -> replica.close())).whenComplete((closed, failure) -> {
                    isOpen = false;
                    group = nextGroup;
                    replica = next.get();
                }));
    }

    void open() {
        opening = tryToOpen();
    }

    private CompletableFuture<Void> tryToOpen() {
        return cluster.replicas().write(cluster.control(), this::openFiles).exceptionally(failure -> {
            cluster.log()
                    .error("JetStream: cannot open this server's replica of group " + status().group()
                            + ", will retry; check the disk and its free space: "
                            + Retries.causeOf(failure));
            cluster.after(RETRY, () -> {
                if (!isClosed) {
                    opening = opening.thenCompose(done -> tryToOpen());
                }
            });
            return null;
        });
    }

    private void openFiles() throws IOException {
        if (!isOpen) {
            takeOverPredecessor();
            replica.open(group.initialMembers(), identity.isBootstrapping(group), group.home());
            isOpen = true;
        }
        identity.tookPart(group);
    }

    /** See {@link ReplicatedLog#members}. */
    void members(Set<String> servers, Set<String> removed) {
        if (isOpen && !isClosed) {
            replica.log().members(servers, removed);
        }
    }

    /** See {@link ReplicatedLog#roundTripBeyondLease}. */
    Duration roundTripBeyondLease() {
        return isOpen && !isClosed ? replica.log().roundTripBeyondLease() : Duration.ZERO;
    }

    /** The progress that a server last reported for its replica. Thread-safe. */
    ReplicaProgress progressOn(String server) {
        return cluster.livePeers().progressOf(server, replica.group());
    }

    /** Whether all streams are complete on that server. */
    boolean isCompleteOn(String server) {
        return progressOn(server).incomplete().isEmpty();
    }

    /** Whether clients wait for a repair on this server. */
    boolean repairsServedStreams() {
        return progressOn(cluster.self()).incomplete().keySet().stream().anyMatch(cluster.catalog()::isServed);
    }

    /** The other members that can take over now, the best one first. */
    List<String> successors() {
        Map<String, Heartbeat> online = cluster.livePeers().online();
        Set<String> members = cluster.catalog().serverNames(false);
        return status().log().followers().stream()
                .filter(follower ->
                        ClusterInfos.isCurrent(follower) && cluster.livePeers().isStaying(follower.server()))
                .map(GroupStatus.Follower::server)
                .filter(server -> members.contains(server) && online.containsKey(server) && isCompleteOn(server))
                .sorted(Comparator.comparing(cluster.livePeers()::isImpaired)
                        .thenComparing(server -> Objects.requireNonNull(online.get(server))
                                .leads()
                                .size())
                        .thenComparing(server -> server))
                .toList();
    }

    /** Sends the current commit index to the followers without the usual delay. */
    void notifyCommitted() {
        group.servers().stream()
                .filter(server -> !server.equals(cluster.self()))
                .forEach(replica.log()::notifyCommitted);
    }

    CompletableFuture<Void> transferLeadership(String server, String reason) {
        return cluster.onControl(replica.log().transferLeadership(server, reason));
    }

    CompletableFuture<Void> close() {
        isClosed = true;
        return cluster.onControl(opening.thenCompose(done -> {
            hadEmptyLog = isNew && status().log().stored().isUnused();
            return replica.close();
        }));
    }

    /** Whether the log is known to have had no block when it was closed. One from an earlier run may just be unreadable. Thread-safe. */
    boolean hadEmptyLog() {
        return hadEmptyLog;
    }

    /** Whether this server's replica of the group that this one continues becomes the new replica. One that may have committed more than the survivor's must not. */
    boolean takesOverPredecessor() {
        Continuation how = group.continuation();
        return how != null && (how.isLossless() || isSurvivor(how));
    }

    private boolean isSurvivor(Continuation how) {
        return how.survivor().equals(cluster.self()) && how.store().equals(identity.store());
    }

    /** Takes that replica over, unless that is already done. Called in the background, while neither replica is open. */
    private void takeOverPredecessor() throws IOException {
        Continuation how = group.continuation();
        if (how == null || !takesOverPredecessor()) {
            return;
        }
        boolean isMeta = group.id() == MetaGroup.ID;
        ReplicaTransfer.Place earlier =
                place(isMeta ? MetaEpoch.nameOf(how.earlier()) : Long.toString(how.earlier()), how.initialMembers());
        ReplicaTransfer.Place next = place(
                isMeta ? MetaEpoch.nameOf(epochAfter(how.earlier())) : Long.toString(group.id()),
                group.initialMembers());
        new ReplicaTransfer(cluster.replicas(), earlier, next)
                .run(roleIn(how), !isMeta && identity.hasTakenPart(group));
    }

    /** The store may have recorded an even later epoch by now. */
    private long epochAfter(long earlier) {
        List<Long> history = identity.epoch().history();
        return history.get(history.indexOf(earlier) + 1);
    }

    private Consensus.Role roleIn(Continuation how) {
        if (!isSurvivor(how)) {
            return Consensus.Role.NEWCOMER;
        }
        return how.isLossless() ? Consensus.Role.SOLE_MEMBER_IF_VOTER : Consensus.Role.SOLE_MEMBER;
    }

    private ReplicaTransfer.Place place(String name, Map<String, String> initialMembers) {
        return new ReplicaTransfer.Place(
                cluster.bootstrapRecord().id() + '-' + name, cluster.directory().resolve(name), initialMembers);
    }
}
