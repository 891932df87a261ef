package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.runtime.Durations;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The page {@code /raftz}: the groups that this server belongs to, under the system account, which carries their traffic. Thread-safe. */
public record Raftz(BrokerView view) {

    private static final int NOT_FOUND = 404;

    public Page read(Query query) {
        JetStreamView jetStream = view.jetStream();
        ClusterFigures figures = jetStream == null ? null : new LaneInquiry().cluster(jetStream);
        ClusterFigures.Group meta = figures == null ? null : figures.meta();
        if (figures == null || meta == null) {
            return Page.text(NOT_FOUND, "No Raft nodes registered");
        }
        String account = String.valueOf(view.options().effectiveSystemAccount());
        String wanted = query.text("group");
        Map<String, JsonObject> groups = new TreeMap<>();
        Stream.concat(Stream.of(meta), figures.groups().stream())
                .filter(group -> wanted.isEmpty() || AssetGroups.standsFor(wanted, group.name()))
                .forEach(group -> groups.put(wanted.isEmpty() ? group.name() : wanted, shown(group, account)));
        boolean isAccountWanted =
                query.text("acc").isEmpty() || query.text("acc").equals(account);
        return Page.json(isAccountWanted && !groups.isEmpty() ? Map.of(account, groups) : Map.of());
    }

    /** {@code streams} and {@code trouble} do not exist in nats-server. */
    private JsonObject shown(ClusterFigures.Group group, String account) {
        ReplicaStatus status = group.status();
        GroupStatus log = status.log();
        LogPosition last = log.stored().last();
        return new JsonObject()
                .with("id", idOf(view.serverName()))
                .with("state", group.isLeader() ? "LEADER" : "FOLLOWER")
                .with("size", log.voters().size())
                .with("quorum_needed", log.voters().size() / 2 + 1)
                .with("committed", Math.max(0, log.committed()))
                .with("applied", Math.max(0, status.applied()))
                .withNonEmpty("catching_up", log.leader() != null && !status.isCurrent(view.serverName()))
                .withNonEmpty("leader", idOf(group.leader()))
                .withNonEmpty("leader_since", group.leaderSince())
                .with("ever_had_leader", log.leader() != null || log.committed() >= 0)
                .with("term", log.term())
                .withNonEmpty("voted_for", idOf(log.stored().votedFor()))
                .with("pterm", Math.max(0, last.term()))
                .with("pindex", Math.max(0, last.index()))
                .with("system_account", true)
                .with("traffic_account", account)
                .with("ipq_proposal_len", group.isLeader() ? Math.max(0, last.index() - log.committed()) : 0)
                .with("ipq_apply_len", status.lag())
                .with("wal", retained(log.stored()))
                .with("peers", peers(group))
                .with("streams", group.streams())
                .withNonEmpty("trouble", status.problem());
    }

    /** The entries that a replica retains, with the names of a stream's state. */
    private static JsonObject retained(GroupStatus.Stored stored) {
        long last = stored.last().index();
        return new JsonObject()
                .with("messages", Math.max(0, last - stored.first() + 1))
                .with("bytes", stored.bytes())
                .with("first_seq", stored.first())
                .with("last_seq", Math.max(0, last));
    }

    /** Only the leader knows their progress. */
    private Map<String, JsonObject> peers(ClusterFigures.Group group) {
        GroupStatus log = group.status().log();
        Map<String, JsonObject> peers = new TreeMap<>();
        for (PeerInfo each : group.replicas()) {
            boolean isFed = log.followers().stream()
                    .anyMatch(follower -> follower.server().equals(each.name()));
            JsonObject peer = new JsonObject()
                    .with("name", each.name())
                    .with("known", log.voters().contains(each.name()))
                    .withNonEmpty("last_replicated_index", isFed ? Math.max(0, log.committed() - each.lag()) : 0)
                    .withNonEmpty("last_seen", each.activeNanos() == 0 ? "" : Durations.text(each.activeNanos()));
            peers.put(each.peer(), peer);
        }
        peers.remove(idOf(view.serverName()));
        return peers;
    }

    private static String idOf(String server) {
        return server.isEmpty() ? "" : ShortHash.of(server);
    }
}
