package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.BOOL;
import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.TIME;
import static dev.natsbroker.broker.json.JsonType.listOf;
import static dev.natsbroker.broker.json.JsonType.pointerTo;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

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
        String name,
        String raftGroup,
        String leader,
        @Nullable Instant leaderSince,
        boolean systemAccount,
        String trafficAccount,
        List<PeerInfo> replicas,
        @Nullable DesiredCluster desired)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<ClusterInfo, Void> FIELDS = JsonFields.<ClusterInfo, Void>of()
            .optional("name", TEXT, ClusterInfo::name)
            .optional("raft_group", TEXT, ClusterInfo::raftGroup)
            .optional("leader", TEXT, ClusterInfo::leader)
            .optional("leader_since", pointerTo(TIME), ClusterInfo::leaderSince)
            .optional("system_account", BOOL, ClusterInfo::systemAccount)
            .optional("traffic_account", TEXT, ClusterInfo::trafficAccount)
            .optional("replicas", listOf(PeerInfo.JSON), ClusterInfo::replicas)
            .optional("desired", pointerTo(DesiredCluster.JSON), ClusterInfo::desired)
            .build();

    static final JsonType<ClusterInfo> JSON = JsonType.object(FIELDS);

    public ClusterInfo {
        replicas = List.copyOf(replicas);
    }

    /** The cluster info of a standalone server. */
    public static ClusterInfo ledBy(String server) {
        return new ClusterInfo("", "", server, null, false, "", List.of(), null);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
