package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.group.FollowerReads;
import dev.natsbroker.broker.jetstream.group.StreamGroup;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Watches the leader of a group. Chooses the replica's direct get mode, and reports a lost quorum, or followers that are too far away to grant a
 * lease. Owned by the control lane.
 */
final class LeaderWatch {

    /** Longer than an election takes. */
    private static final Duration READS_AFTER = Duration.ofSeconds(2);

    /** A server that was paused has not heard from a leader either, but has had no chance to. */
    private static final int READS_AFTER_REVIEWS = 2;

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    /** A pause, or a burst on the link, makes a few responses late. */
    private static final int LATE_REVIEWS = 3;

    private static final int ROUND_TRIPS_PER_TIMEOUT = 3;

    private final ClusterContext cluster;
    private final GroupMembership membership;
    private final StreamGroup streams;
    private FollowerReads.Mode mode = FollowerReads.Mode.OFF;
    private int reviewsWithoutLeader;
    private boolean isClosed;
    private boolean wasCurrent;
    private long ledAt;
    private long reportedAt;
    private int lateReviews;
    private @Nullable String leaseProblem;

    LeaderWatch(ClusterContext cluster, GroupMembership membership, StreamGroup streams) {
        this.cluster = cluster;
        this.membership = membership;
        this.streams = streams;
        this.ledAt = cluster.clusterClock().nanoTime();
        this.reportedAt = ledAt;
    }

    /** Called after each heartbeat of any server. */
    void noteLeader() {
        if (cluster.livePeers().leaderOf(membership.group().id()) != null) {
            ledAt = cluster.clusterClock().nanoTime();
            reportedAt = ledAt;
            ReplicaStatus status = membership.status();
            wasCurrent = status.log().leader() == null ? wasCurrent : status.isCurrent(cluster.self());
            reviewsWithoutLeader = 0;
            if (mode == FollowerReads.Mode.ALONE) {
                read(wantedMode());
            }
        }
    }

    /** Called about once a second. */
    void review() {
        reviewLease();
        reviewsWithoutLeader++;
        noteLeader();
        read(wantedMode());
        if (isStarting()) {
            reportedAt = cluster.clusterClock().nanoTime();
        } else if (cluster.clusterClock()
                        .hasPassed(cluster.clusterClock().scaled(cluster.forWrites(REPORT_INTERVAL)), reportedAt)
                && cluster.catalog().isUsed(membership.group())) {
            reportedAt = cluster.clusterClock().nanoTime();
            cluster.log()
                    .warn("JetStream: group " + membership.status().group()
                            + " has no leader, its streams wait: a majority of "
                            + new TreeSet<>(membership.group().servers()) + " has to run and be connected");
            streams.copies().forEach(this::reportQuorumLost);
        }
    }

    /** No quorum is lost while this server loads its streams, or while a leader that was elected starts them. */
    private boolean isStarting() {
        ReplicaStatus status = membership.status();
        return status.isLoaded() ? status.log().leader() != null : status.problem() == null;
    }

    private FollowerReads.Mode wantedMode() {
        ReplicaStatus status = membership.status();
        if (isClosed || !wasCurrent || !status.isLoaded() || status.problem() != null) {
            return FollowerReads.Mode.OFF;
        }
        if (reviewsWithoutLeader >= READS_AFTER_REVIEWS
                && cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(READS_AFTER), ledAt)) {
            return status.lag() == 0 ? FollowerReads.Mode.ALONE : FollowerReads.Mode.OFF;
        }
        return FollowerReads.Mode.CONFIRMED;
    }

    private CompletableFuture<Void> read(FollowerReads.Mode wanted) {
        mode = wanted;
        return streams.reads().review(wanted);
    }

    /** Stops serving direct gets; completes when the remaining ones are forwarded. */
    CompletableFuture<Void> close() {
        isClosed = true;
        return cluster.onControl(read(FollowerReads.Mode.OFF));
    }

    private void reportQuorumLost(StreamReplica copy) {
        StreamKey key = StreamOwner.keyOf(copy);
        ClusterInfo servers = new ClusterInfos(cluster).ofGroup(key, membership, null);
        ClusterParts.Advisories advisories = cluster.advisories();
        advisories.publishWithSystem(key.account(), ClusterAdvisory.quorumLost(key.name(), null, servers));
        cluster.onControl(copy.ask(copy::consumers))
                .thenAccept(consumers -> consumers.forEach(each -> advisories.publishWithSystem(
                        key.account(),
                        ClusterAdvisory.quorumLost(key.name(), each.definition().name(), servers))));
    }

    /** Why the consumers of the group deliver nothing, or null. */
    @Nullable
    String leaseProblem() {
        return leaseProblem;
    }

    private void reviewLease() {
        Duration roundTrip = membership.roundTripBeyondLease();
        if (roundTrip.isZero()) {
            if (leaseProblem != null && membership.leaderSince() != null) {
                cluster.log().info(logPrefix() + "holds a lease again");
            }
            lateReviews = 0;
            leaseProblem = null;
        } else if (leaseProblem == null && ++lateReviews >= LATE_REVIEWS) {
            long seconds = roundTrip.multipliedBy(ROUND_TRIPS_PER_TIMEOUT).toSeconds() + 1;
            leaseProblem = "leads without a lease, so consumers deliver nothing: the round trip to a majority takes "
                    + roundTrip.toMillis() + " ms. Check the network, or set jetstream.election_timeout to " + seconds
                    + "s on all servers";
            cluster.log().warn(logPrefix() + leaseProblem);
        }
    }

    private String logPrefix() {
        return Replica.logPrefix(membership.status().group());
    }
}
