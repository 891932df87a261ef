package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.runtime.Durations;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The page {@code /raftz}: the groups that this server belongs to, under the system account, whose traffic they are. Thread-safe. */
public final class RaftzSource {

    private static final int NOT_FOUND = 404;

    /** One group; {@code streams} and {@code trouble} are what nats-server does not show. */
    record Group(
            String id,
            String state,
            int size,
            int quorumNeeded,
            long committed,
            long applied,
            @OmitEmpty String leader,
            long term,
            Map<String, Peer> peers,
            int streams,
            @OmitEmpty @Nullable String trouble) {}

    /** Another server of a group; only the leader knows how far it is. */
    record Peer(
            String name,
            boolean known,
            @OmitEmpty long lastReplicatedIndex,
            @OmitEmpty String lastSeen) {}

    private final BrokerView view;

    public RaftzSource(BrokerView view) {
        this.view = view;
    }

    public Page read(Query query) {
        JetStreamView jetStream = view.jetStream();
        ClusterFigures figures = jetStream == null ? null : new LaneInquiry().cluster(jetStream);
        ClusterFigures.Group meta = figures == null ? null : figures.meta();
        if (figures == null || meta == null) {
            return Page.text(NOT_FOUND, "No Raft nodes registered");
        }
        Map<String, Group> groups = new TreeMap<>(Map.of(meta.name(), shown(meta)));
        figures.groups().forEach(group -> groups.put(group.name(), shown(group)));
        String wanted = query.text("group");
        groups.keySet().removeIf(name -> !wanted.isEmpty() && !name.equals(wanted));
        return Page.json(Map.of(String.valueOf(view.options().effectiveSystemAccount()), groups));
    }

    private Group shown(ClusterFigures.Group group) {
        GroupStatus log = group.status().log();
        Map<String, Peer> peers = new TreeMap<>();
        log.voters().stream()
                .filter(name -> !name.equals(view.serverName()))
                .forEach(name -> peers.put(ShortHash.of(name), new Peer(name, true, 0, "")));
        for (GroupStatus.Follower each : log.followers()) {
            peers.put(
                    ShortHash.of(each.server()),
                    new Peer(each.server(), true, log.committed() - each.lag(), Durations.text(each.silentNanos())));
        }
        return new Group(
                ShortHash.of(view.serverName()),
                group.isLeader() ? "LEADER" : "FOLLOWER",
                log.voters().size(),
                log.voters().size() / 2 + 1,
                Math.max(0, log.committed()),
                Math.max(0, group.status().applied()),
                group.leader().isEmpty() ? "" : ShortHash.of(group.leader()),
                log.term(),
                peers,
                group.streams(),
                group.status().trouble());
    }
}
