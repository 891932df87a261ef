package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.DesiredCluster;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.replication.GroupStatus;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The parts of infos that come from the cluster, and the infos of streams that do not run here. Thread-safe. */
public final class ClusterInfos {
    private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final ClusterContext cluster;

    ClusterInfos(ClusterContext cluster) {
        this.cluster = cluster;
    }

    static boolean isCurrent(GroupStatus.Follower follower) {
        return follower.lag() <= GroupStatus.CURRENT_LAG_MAX && follower.silentNanos() < SILENCE_NANOS_MAX;
    }

    /** The name that clients see: in the form of nats-server's, and the same for all streams of the group. */
    static String nameOf(GroupMembership membership) {
        return membership.group().id() == MetaGroup.ID
                ? "_meta_"
                : "S-R" + membership.group().servers().size() + "F-"
                        + membership.status().group();
    }

    ClusterInfo ofLocal(StreamKey key) {
        return new ClusterInfo(cluster.name(), "", cluster.self(), null, false, "", List.of(), desired(key));
    }

    /** @param since when this server became the leader; null if it is not the leader */
    ClusterInfo ofGroup(StreamKey key, GroupMembership membership, @Nullable Instant since) {
        String leader = since != null
                ? cluster.self()
                : Objects.requireNonNullElse(
                        cluster.livePeers().leaderOf(membership.group().id()), "");
        List<PeerInfo> replicas = replicas(
                        membership.group().servers(),
                        leader,
                        membership.status().log())
                .stream()
                .map(peer -> withMissing(peer, key, membership))
                .toList();
        return new ClusterInfo(
                cluster.name(), nameOf(membership), leader, since, true, trafficAccount(), replicas, desired(key));
    }

    /** A replica that follows the log may still lack older messages of one stream. */
    private PeerInfo withMissing(PeerInfo peer, StreamKey key, GroupMembership membership) {
        StreamRecord stream = cluster.catalog().find(key);
        Long missing = stream == null
                ? null
                : membership
                        .progressOn(peer.name())
                        .incomplete()
                        .get(stream.assignment().copy());
        return missing == null
                ? peer
                : new PeerInfo(
                        peer.name(),
                        false,
                        peer.offline(),
                        peer.activeNanos(),
                        peer.lag() + missing,
                        peer.peer(),
                        peer.pending());
    }

    private String trafficAccount() {
        Account system = cluster.hosting().setup().systemAccount().get();
        return system == null ? "" : system.name();
    }

    /**
     * The other servers by name, as seen from this server, which is included if there is no leader. A removed one is omitted before its
     * streams have moved.
     */
    List<PeerInfo> replicas(Collection<String> servers, String leader, GroupStatus status) {
        return servers.stream()
                .filter(server -> leader.isEmpty() || !server.equals(cluster.self()))
                .filter(server -> !isRemoved(server))
                .sorted()
                .map(server -> peer(server, leader, status))
                .toList();
    }

    private boolean isRemoved(String server) {
        ServerRecord known = cluster.catalog().servers().get(server);
        return known != null && known.removed();
    }

    private PeerInfo peer(String server, String leader, GroupStatus status) {
        boolean isOnline = cluster.livePeers().isOnline(server);
        for (GroupStatus.Follower follower : status.followers()) {
            if (follower.server().equals(server)) {
                return new PeerInfo(
                        server,
                        isOnline && isCurrent(follower),
                        !isOnline,
                        follower.silentNanos(),
                        follower.lag(),
                        ShortHash.of(server),
                        false);
            }
        }
        // Only the leader knows the followers' progress.
        long silentNanos =
                server.equals(cluster.self()) ? 0 : cluster.livePeers().silentNanos(server);
        return new PeerInfo(server, server.equals(leader), !isOnline, silentNanos, 0, ShortHash.of(server), false);
    }

    private @Nullable DesiredCluster desired(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Move move = stream == null ? null : stream.move();
        return move == null || move.inPlace()
                ? null
                : new DesiredCluster(
                        move.since(),
                        cluster.catalog().clusterOf(move.target()),
                        move.target().servers(),
                        move.origin().numReplicas());
    }

    /** A stream and its mirrors, those in this server's cluster first; empty if it has no mirror. */
    public List<StreamAlternate> alternatesOf(StreamKey key) {
        String near = cluster.name();
        List<StreamAlternate> all = cluster.catalog().streamsOf(key.account()).stream()
                .filter(stream -> isOrMirrors(stream.config(), key.name()))
                .map(stream -> new StreamAlternate(
                        stream.config().name(), domain(), cluster.catalog().clusterOf(stream.assignment())))
                .sorted(Comparator.comparing(
                                (StreamAlternate each) -> !each.cluster().equals(near))
                        .thenComparing(each -> !each.name().equals(key.name()))
                        .thenComparing(StreamAlternate::name))
                .toList();
        return all.size() > 1 ? all : List.of();
    }

    /** An external origin is another stream, whatever its name. */
    private static boolean isOrMirrors(StreamConfig config, String name) {
        StreamSource origin = config.mirror();
        return config.name().equals(name)
                || origin != null && origin.external() == null && origin.name().equals(name);
    }

    /** The info of a stream that no server serves, without its state. */
    public StreamInfo ofOffline(StreamRecord stream) {
        Assignment assignment = stream.assignment();
        ClusterInfo servers = new ClusterInfo(
                cluster.catalog().clusterOf(assignment),
                "",
                "",
                null,
                false,
                "",
                replicas(assignment.servers(), "", GroupStatus.UNKNOWN),
                null);
        return infoOf(stream, StreamState.EMPTY, "", servers);
    }

    /** What a follower's replica holds. Called on its lane. */
    FollowedStream ofReplica(StreamRecord stream, GroupMembership membership, StreamReplica copy) {
        ClusterInfo servers = ofGroup(stream.key(), membership, null);
        List<ConsumerInfo> consumers = copy.consumers().stream()
                .filter(kept -> !kept.definition().config().direct())
                .map(kept -> kept.info(copy.name(), servers, cluster.now()))
                .sorted(Comparator.comparing(ConsumerInfo::name, Utf8Order.INSTANCE))
                .toList();
        StreamState state = stateOf(copy.store(), consumers.size());
        return new FollowedStream(stream.account(), infoOf(stream, state, domain(), servers), consumers);
    }

    private StreamInfo infoOf(StreamRecord stream, StreamState state, String domain, ClusterInfo servers) {
        return new StreamInfo(
                stream.config(),
                stream.created(),
                state,
                domain,
                servers,
                null,
                List.of(),
                List.of(),
                cluster.now(),
                Extensions.inForce(stream.config()));
    }

    private String domain() {
        return Objects.requireNonNullElse(cluster.server().domain(), "");
    }

    private static StreamState stateOf(StreamStore store, int consumers) {
        return new StreamState(
                store.messages(),
                store.bytes(),
                store.firstSequence(),
                GoTime.ofEpochNanos(store.firstTimeNanos()),
                store.lastSequence(),
                GoTime.ofEpochNanos(store.lastTimeNanos()),
                store.subjectCount(),
                Map.of(),
                store.deletedCount(),
                List.of(),
                null,
                consumers);
    }
}
