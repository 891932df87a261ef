package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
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
 * @param replicas the other servers; only the leader shows them
 * @param clusterSize how many servers vote
 * @param quorumNeeded how many of them are a majority
 * @param pending committed entries that this server has not applied yet
 */
public record MetaCluster(
        @OmitEmpty String name,
        @OmitEmpty String leader,
        @OmitEmpty String peer,
        @OmitEmpty List<PeerInfo> replicas,
        int clusterSize,
        int quorumNeeded,
        long pending) {

    static MetaCluster of(ClusterFigures figures) {
        ClusterFigures.Group meta = figures.meta();
        if (meta == null) {
            return new MetaCluster(figures.cluster(), "", "", List.of(), 0, 0, 0);
        }
        int voters = meta.status().log().voters().size();
        return new MetaCluster(
                figures.cluster(),
                meta.leader(),
                meta.leader().isEmpty() ? "" : ShortHash.of(meta.leader()),
                meta.isLeader() ? meta.replicas() : List.of(),
                voters,
                voters / 2 + 1,
                meta.status().lag());
    }
}
