package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Continues a group of two from one replica, which holds everything that was acknowledged, when the other replica has lost its log or is
 * offline while a stream has to move. The new group has the same servers, and its streams run only when both vote again, so that no stream
 * loses a message or a replica because of a request for another stream. Runs on the meta leader; owned by the control lane.
 */
final class PairRecovery {

    private final ClusterContext cluster;
    private final MetaContext meta;
    private final Set<Long> examining = new HashSet<>();

    PairRecovery(ClusterContext cluster, MetaContext meta) {
        this.cluster = cluster;
        this.meta = meta;
    }

    /** Called about once a second. */
    void review() {
        if (!meta.group().isLeader()) {
            return;
        }
        for (GroupRecord group : cluster.catalog().groups().values()) {
            if (group.servers().size() == 2
                    && cluster.livePeers().leaderOf(group.id()) == null
                    && cluster.catalog().isUsed(group)
                    && examining.add(group.id())) {
                ReplicaRank.gather(cluster, group.id(), group.servers())
                        .thenCompose(standings -> consider(group, standings))
                        .whenComplete((done, failure) -> examining.remove(group.id()));
            }
        }
    }

    private CompletableFuture<Void> consider(GroupRecord group, List<ReplicaRank> standings) {
        ReplicaRank best = standings.stream().max(ReplicaRank.BY_WORTH).orElse(null);
        if (best == null
                || !best.hasAllCommitted()
                || !best.covers(standings)
                || best.isLed()
                || best.hasMajorityAmong(standings)) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isOtherAway = standings.size() == 1;
        if (isOtherAway ? !isAwaited(group) : standings.stream().noneMatch(ReplicaRank::hasLostLog)) {
            return CompletableFuture.completedFuture(null);
        }
        Continuation how = new Continuation(group.id(), group.initialMembers(), best.server(), best.store(), true);
        return new RescueDecisions(meta)
                .continueGroup(how, group.servers(), List.of())
                .thenAccept(id -> cluster.log()
                        .info("JetStream: group " + best.group() + " continues as "
                                + cluster.bootstrapRecord().id() + '-' + id
                                + " from server '" + best.server()
                                + "', which has all committed data: the other server "
                                + (isOtherAway ? "is offline, and a stream has to move" : "has lost its log")));
    }

    /** Whether a stream could move out of a group if that had a leader. */
    private boolean isAwaited(GroupRecord group) {
        return cluster.catalog().streams().stream().anyMatch(stream -> {
            Move move = stream.move();
            return move != null
                    && stream.assignment().group() == group.id()
                    && move.target().leaderIn(cluster.livePeers()) != null;
        });
    }
}
