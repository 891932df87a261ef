package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.replication.GroupStatus;
import java.time.Duration;
import java.util.TreeSet;

/** Logs advice for the operator while the meta group has no leader. Owned by the control lane. */
final class MetaLeaderWatch {

    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    private final ClusterContext cluster;
    private final GroupMembership membership;
    private Duration pause = REPORT_AFTER;
    private long since;

    MetaLeaderWatch(ClusterContext cluster, GroupMembership membership) {
        this.cluster = cluster;
        this.membership = membership;
        this.since = cluster.clusterClock().nanoTime();
    }

    /** Called about once a second. */
    void review() {
        GroupStatus log = membership.status().log();
        if (log.leader() != null || cluster.livePeers().leaderOf(MetaGroup.ID) != null) {
            pause = REPORT_AFTER;
            since = cluster.clusterClock().nanoTime();
        } else if (cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(pause), since)) {
            pause = REPORT_INTERVAL;
            since = cluster.clusterClock().nanoTime();
            String voters =
                    log.voters().contains(cluster.self()) ? new TreeSet<>(log.voters()).toString() : "its servers";
            cluster.log()
                    .warn("JetStream: the meta group has no leader: a majority of " + voters
                            + " has to run with its data and be connected, and "
                            + cluster.livePeers().online().keySet()
                            + " are online" + adviceOnLoss()
                            + adviceOnDistance(log));
        }
    }

    /** The members of a takeover are just being started, and have nothing to rescue. */
    private String adviceOnLoss() {
        return cluster.livePeers().isAnyTakingOver() ? "" : ". If that majority is permanently lost, send META.RESCUE";
    }

    /** Votes that arrive after an election has timed out do not count. */
    private String adviceOnDistance(GroupStatus log) {
        long online =
                log.voters().stream().filter(cluster.livePeers()::isOnline).count();
        return online > log.voters().size() / 2
                ? ". If the servers are far apart, raise jetstream.election_timeout to three times their round trip"
                : "";
    }
}
