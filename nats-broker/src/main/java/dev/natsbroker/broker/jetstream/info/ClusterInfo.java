package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader and followers of a stream or consumer. On a standalone server only the leader is set. Immutable.
 *
 * @param name the name of the cluster
 * @param raftGroup the name of the Raft group
 * @param leader the name of the leading server
 * @param leaderSince when it became the leader
 * @param systemAccount whether replication traffic uses the system account
 * @param trafficAccount the account that carries that traffic
 * @param replicas the followers
 * @param desired the target of a move in progress, or null
 */
public record ClusterInfo(
        @OmitEmpty String name,
        @OmitEmpty String raftGroup,
        @OmitEmpty String leader,
        @OmitEmpty @Nullable Instant leaderSince,
        @OmitEmpty boolean systemAccount,
        @OmitEmpty String trafficAccount,
        @OmitEmpty List<PeerInfo> replicas,
        @OmitEmpty @Nullable DesiredCluster desired) {

    public ClusterInfo {
        replicas = List.copyOf(replicas);
    }

    /** The cluster info of a standalone server. */
    public static ClusterInfo ledBy(String server) {
        return new ClusterInfo("", "", server, null, false, "", List.of(), null);
    }
}
