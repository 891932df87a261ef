package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An advisory about a cluster's leaders or servers.
 *
 * @param subject where it is published
 * @param type its full type name
 * @param members those of its kind
 */
public record ClusterAdvisory(String subject, String type, JsonObject members) implements Advisory {

    private static ClusterAdvisory of(String subject, String type) {
        return new ClusterAdvisory(PREFIX + subject, TYPE_PREFIX + type, new JsonObject());
    }

    private ClusterAdvisory with(String name, Object value) {
        members.with(name, value);
        return this;
    }

    /** About a stream, or about one of its consumers. */
    private static ClusterAdvisory about(String stream, @Nullable String consumer, String event) {
        String type = '_' + event.toLowerCase(Locale.ROOT);
        String subject = '.' + event + '.' + stream;
        return consumer == null
                ? of("STREAM" + subject, "stream" + type).with("stream", stream)
                : of("CONSUMER" + subject + '.' + consumer, "consumer" + type)
                        .with("stream", stream)
                        .with("consumer", consumer);
    }

    /** A stream, or one of its consumers, has a new leader. */
    public static ClusterAdvisory leaderElected(String stream, @Nullable String consumer, ClusterInfo servers) {
        return about(stream, consumer, "LEADER_ELECTED").ledBy(servers.leader(), servers.replicas());
    }

    /** A stream, or one of its consumers, has lost its quorum. */
    public static ClusterAdvisory quorumLost(String stream, @Nullable String consumer, ClusterInfo servers) {
        return about(stream, consumer, "QUORUM_LOST").with("replicas", servers.replicas());
    }

    /** The meta group has a new leader. */
    public static ClusterAdvisory metaLeaderElected(String leader, List<PeerInfo> others, String cluster) {
        return of("DOMAIN.LEADER_ELECTED", "domain_leader_elected")
                .ledBy(leader, others)
                .with("cluster", cluster);
    }

    /** A server does not belong to the cluster any more. */
    public static ClusterAdvisory serverRemoved(ServerNames server, String cluster) {
        return of("SERVER.REMOVED", "server_removed")
                .with("server", server.name())
                .with("server_id", server.id())
                .with("cluster", cluster);
    }

    /** A server has lowered the quorum of the meta group. */
    public static ClusterAdvisory metaRescue(ServerNames server, int before, int quorum, String cluster) {
        return of("SERVER.META_RESCUE", "meta_rescue")
                .with("server", server.name())
                .with("server_id", server.id())
                .with("prev_quorum", before)
                .with("new_quorum", quorum)
                .with("cluster", cluster);
    }

    /** A copy for the system account, which also names the stream's account. */
    public ClusterAdvisory ofAccount(String account) {
        return new ClusterAdvisory(
                subject, type, new JsonObject().with("account", account).inline(members));
    }

    private ClusterAdvisory ledBy(String leader, List<PeerInfo> others) {
        List<PeerInfo> all = new ArrayList<>(others);
        all.add(new PeerInfo(leader, true, false, 0, 0, ShortHash.of(leader), false));
        return with("leader", leader).with("replicas", all);
    }
}
