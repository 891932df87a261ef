package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.OutdatedServer;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.operation.OperationStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a server in its JetStream cluster, for monitoring.
 *
 * @param cluster the name of the server's cluster
 * @param meta the meta group; null until the server has joined its cluster
 * @param groups the other groups that it belongs to
 * @param haAssets the replicated streams and consumers that it holds
 * @param metaProblem why it is not current with the meta group, or null
 * @param loweredQuorum how many servers may continue the meta group during a rescue; else 0
 * @param streamProblems what is wrong with the streams that it should hold
 * @param catchingUp the streams whose local replica is incomplete, by account and name
 * @param operations those of its control lane
 * @param elections how often it has become the leader of a group of streams
 * @param commits how many of its blocks were committed
 * @param commitNanos their total commit time
 * @param outdatedServers the running servers that are older than the previous release
 */
public record ClusterFigures(
        String cluster,
        @Nullable Group meta,
        List<Group> groups,
        int haAssets,
        @Nullable String metaProblem,
        int loweredQuorum,
        Map<StreamKey, String> streamProblems,
        List<CatchUp> catchingUp,
        List<OperationStatus> operations,
        long elections,
        long commits,
        long commitNanos,
        List<OutdatedServer> outdatedServers) {

    static final String NO_META_LEADER = "JetStream has not established contact with a meta leader";

    /** The problem of a stream whose group has no leader. */
    public static final String NO_GROUP_LEADER = "its group has no leader";

    /** For a server that has not joined a cluster yet, or whose state is unknown. */
    public static final ClusterFigures UNFOUNDED = unfounded(List.of());

    /** For a server that has not joined a cluster yet, and hears these servers. */
    public static ClusterFigures unfounded(List<OutdatedServer> outdatedServers) {
        return new ClusterFigures(
                "", null, List.of(), 0, NO_META_LEADER, 0, Map.of(), List.of(), List.of(), 0, 0, 0, outdatedServers);
    }

    /**
     * A replica of a stream that catches up or is repaired.
     *
     * @param account the name of the stream's account
     * @param stream its name
     * @param raftGroup the name of its group in infos
     * @param missingMessages how many messages it has to fetch at most
     * @param lag how many committed entries of the group's log it has to apply
     * @param reason what it lacks, and what it waits for
     */
    public record CatchUp(
            String account, String stream, String raftGroup, long missingMessages, long lag, String reason) {}

    /**
     * One group.
     *
     * @param name its name in infos
     * @param leader the server that serves it, empty if none does
     * @param isLeader whether that is this server
     * @param leaderSince when this server became the leader; null if it is not the leader
     * @param status this server's replica
     * @param replicas the other servers; only the leader knows their progress
     * @param streams how many streams it holds
     */
    public record Group(
            String name,
            String leader,
            boolean isLeader,
            @Nullable Instant leaderSince,
            ReplicaStatus status,
            List<PeerInfo> replicas,
            int streams) {}
}
