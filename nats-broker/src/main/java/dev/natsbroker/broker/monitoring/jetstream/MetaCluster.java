package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.OmitEmpty;
import java.util.List;

/**
 * The meta group as {@code /jsz} and {@code /varz} show it.
 *
 * @param name the name of the server's cluster
 * @param leader the meta leader, if there is one
 * @param peer its id
 * @param replicas the other servers; only the leader knows whether they are current
 * @param clusterSize how many servers vote
 * @param quorumNeeded how many of them are a majority, or are enough for a rescue
 * @param rescue whether the quorum is lowered, and the group has not continued yet
 * @param pending requests to the API that wait for their turn on this server
 * @param pendingRequests the pending requests that are not info requests
 * @param pendingInfos the pending info requests
 * @param snapshot this server's last checkpoint of the group
 */
public record MetaCluster(
        @OmitEmpty String name,
        @OmitEmpty String leader,
        @OmitEmpty String peer,
        @OmitEmpty List<PeerInfo> replicas,
        int clusterSize,
        int quorumNeeded,
        @OmitEmpty boolean rescue,
        int pending,
        int pendingRequests,
        int pendingInfos,
        MetaSnapshot snapshot) {
    static MetaCluster of(ClusterFigures figures, ApiBacklog backlog) {
        ClusterFigures.Group meta = figures.meta();
        String leader = meta == null ? "" : meta.leader();
        int voters = meta == null ? 0 : meta.status().log().voters().size();
        int majority = meta == null ? 0 : voters / 2 + 1;
        boolean isLowered = figures.loweredQuorum() > 0;
        return new MetaCluster(
                figures.cluster(),
                leader,
                leader.isEmpty() ? "" : ShortHash.of(leader),
                meta == null ? List.of() : meta.replicas(),
                voters,
                isLowered ? figures.loweredQuorum() : majority,
                isLowered,
                backlog.waiting(),
                backlog.waitingRequests(),
                backlog.waitingInfos(),
                meta == null ? MetaSnapshot.NONE : MetaSnapshot.of(meta.status()));
    }

    /** A copy for the server's statistics, where only the leader lists the other servers: tools flag any replica that is not marked current. */
    MetaCluster forStatistics() {
        boolean isOfLeader = !leader.isEmpty()
                && replicas.stream().noneMatch(other -> other.name().equals(leader));
        return isOfLeader
                ? this
                : new MetaCluster(
                        name,
                        leader,
                        peer,
                        List.of(),
                        clusterSize,
                        quorumNeeded,
                        rescue,
                        pending,
                        pendingRequests,
                        pendingInfos,
                        snapshot);
    }
}
