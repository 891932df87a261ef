package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.Topology;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes an election, whose end is worth waiting for, from a lost quorum: by the time since a leader of the group was last heard. Changed
 * on the control lane; any thread may read.
 */
public final class Elections {
    /** Longer than an election takes, and below the five seconds that most JetStream clients wait. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Two heartbeats. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final ClusterContext cluster;

    /** By the ids of the groups; at first, when this server learned of a group. */
    private final Map<Long, Long> ledAt = new ConcurrentHashMap<>();

    Elections(ClusterContext cluster) {
        this.cluster = cluster;
    }

    /** Called after each heartbeat of any server. */
    void noteLeaders() {
        Set<Long> groups = new HashSet<>(cluster.catalog().groups().keySet());
        groups.add(MetaGroup.ID);
        ledAt.keySet().retainAll(groups);
        long now = cluster.clusterClock().nanoTime();
        for (long group : groups) {
            String leader = cluster.livePeers().leaderOf(group);
            if (leader == null) {
                ledAt.putIfAbsent(group, now);
            } else {
                ledAt.merge(group, now - cluster.livePeers().silentNanos(leader), Math::max);
            }
        }
    }

    /** Whether a group has a leader, or has had one so recently that the next may still be elected. */
    public boolean expectsLeaderOf(long group) {
        Long since = ledAt.get(group);
        return since == null
                || !cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(cluster.forWrites(TIMEOUT)), since);
    }

    /** The leader of a group, unless it seems to have failed and is about to be replaced; otherwise null. */
    public @Nullable String workingLeaderOf(long group) {
        String leader = cluster.livePeers().leaderOf(group);
        return leader == null || isSilent(leader) || isDisconnected(leader) ? null : leader;
    }

    /** Whether a server has missed heartbeats, although it may still count as online. */
    boolean isSilent(String server) {
        return cluster.livePeers().silentNanos(server)
                >= cluster.clusterClock().scaled(SILENCE).toNanos();
    }

    /** Whether a server that this one reaches by routes has none now. */
    boolean isDisconnected(String server) {
        Topology around = cluster.parts().topology().get();
        Heartbeat last = cluster.livePeers().online().get(server);
        return last == null
                || last.profile().cluster().equals(around.cluster())
                        && !server.equals(cluster.self())
                        && !around.storing().contains(server);
    }

    /** Whether nothing more can come from a server. One that has only been silent for long still has its route. */
    boolean isGone(String server) {
        return isDisconnected(server)
                && !cluster.parts().topology().get().storing().contains(server);
    }

    /** The servers that are online, and the silent members that still have their route. */
    Set<String> reachable() {
        Set<String> servers = new TreeSet<>(cluster.parts().topology().get().storing());
        servers.retainAll(cluster.catalog().serverNames(false));
        servers.addAll(cluster.livePeers().online().keySet());
        return servers;
    }
}
