package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.replication.GroupStatus;
import java.time.Duration;
import java.util.TreeSet;

/** Tells the operator what to do while the meta group has no leader. Owned by the control lane. */
final class MetaLeaderWatch {

    private static final Duration REPORT_AFTER = Duration.ofSeconds(10);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

    private final ClusterContext cluster;
    private final GroupMembership seat;
    private Duration pause = REPORT_AFTER;
    private long since;

    MetaLeaderWatch(ClusterContext cluster, GroupMembership seat) {
        this.cluster = cluster;
        this.seat = seat;
        this.since = cluster.pace().nanoTime();
    }

    /** Called about once a second. */
    void review() {
        GroupStatus log = seat.status().log();
        if (log.leader() != null || cluster.roster().leaderOf(MetaGroup.ID) != null) {
            pause = REPORT_AFTER;
            since = cluster.pace().nanoTime();
        } else if (cluster.pace().hasPassed(pause, since)) {
            pause = REPORT_INTERVAL;
            since = cluster.pace().nanoTime();
            String voters =
                    log.voters().contains(cluster.self()) ? new TreeSet<>(log.voters()).toString() : "its servers";
            cluster.log()
                    .warn("JetStream: the meta group has no leader: a majority of " + voters
                            + " has to run with its data and be connected, and "
                            + cluster.roster().online().keySet()
                            + " are online. If that majority is gone for good, send META.RESCUE");
        }
    }
}
