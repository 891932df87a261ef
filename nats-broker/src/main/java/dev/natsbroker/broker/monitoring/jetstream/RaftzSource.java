package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.runtime.Durations;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The page {@code /raftz}: the groups that this server belongs to, under the system account, which carries their traffic. Thread-safe. */
public final class RaftzSource {

    private static final int NOT_FOUND = 404;

    /**
     * One group; {@code streams} and {@code trouble} do not exist in nats-server.
     *
     * @param pterm the term of the log's last entry
     * @param pindex its index
     * @param ipqProposalLen entries that the leader has proposed and that are not committed yet
     * @param ipqApplyLen committed entries that are not applied yet
     */
    record Group(
            String id,
            String state,
            int size,
            int quorumNeeded,
            long committed,
            long applied,
            @OmitEmpty boolean catchingUp,
            @OmitEmpty String leader,
            @OmitEmpty @Nullable Instant leaderSince,
            boolean everHadLeader,
            long term,
            @OmitEmpty String votedFor,
            long pterm,
            long pindex,
            boolean systemAccount,
            String trafficAccount,
            long ipqProposalLen,
            long ipqApplyLen,
            Log wal,
            Map<String, Peer> peers,
            int streams,
            @OmitEmpty @Nullable String trouble) {}

    /** The entries that a replica retains, with the field names of a stream's state. */
    record Log(long messages, long bytes, long firstSeq, long lastSeq) {
        static Log of(GroupStatus.Stored stored) {
            long last = stored.last().index();
            return new Log(Math.max(0, last - stored.first() + 1), stored.bytes(), stored.first(), Math.max(0, last));
        }
    }

    /** Another server of a group; only the leader knows its progress. */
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
        String account = String.valueOf(view.options().effectiveSystemAccount());
        String wanted = query.text("group");
        Map<String, Group> groups = new TreeMap<>();
        Stream.concat(Stream.of(meta), figures.groups().stream())
                .filter(group -> wanted.isEmpty() || AssetGroups.standsFor(wanted, group.name()))
                .forEach(group -> groups.put(wanted.isEmpty() ? group.name() : wanted, shown(group, account)));
        boolean isAccountWanted =
                query.text("acc").isEmpty() || query.text("acc").equals(account);
        return Page.json(isAccountWanted && !groups.isEmpty() ? Map.of(account, groups) : Map.of());
    }

    private Group shown(ClusterFigures.Group group, String account) {
        ReplicaStatus status = group.status();
        GroupStatus log = status.log();
        LogPosition last = log.stored().last();
        return new Group(
                idOf(view.serverName()),
                group.isLeader() ? "LEADER" : "FOLLOWER",
                log.voters().size(),
                log.voters().size() / 2 + 1,
                Math.max(0, log.committed()),
                Math.max(0, status.applied()),
                log.leader() != null && !status.isCurrent(view.serverName()),
                idOf(group.leader()),
                group.leaderSince(),
                log.leader() != null || log.committed() >= 0,
                log.term(),
                idOf(log.stored().votedFor()),
                Math.max(0, last.term()),
                Math.max(0, last.index()),
                true,
                account,
                group.isLeader() ? Math.max(0, last.index() - log.committed()) : 0,
                status.lag(),
                Log.of(log.stored()),
                peers(group),
                group.streams(),
                status.problem());
    }

    private Map<String, Peer> peers(ClusterFigures.Group group) {
        GroupStatus log = group.status().log();
        Map<String, Peer> peers = new TreeMap<>();
        for (PeerInfo each : group.replicas()) {
            boolean isFed = log.followers().stream()
                    .anyMatch(follower -> follower.server().equals(each.name()));
            peers.put(
                    each.peer(),
                    new Peer(
                            each.name(),
                            log.voters().contains(each.name()),
                            isFed ? Math.max(0, log.committed() - each.lag()) : 0,
                            each.activeNanos() == 0 ? "" : Durations.text(each.activeNanos())));
        }
        peers.remove(idOf(view.serverName()));
        return peers;
    }

    private static String idOf(String server) {
        return server.isEmpty() ? "" : ShortHash.of(server);
    }
}
