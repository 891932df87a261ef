package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamCopy;
import dev.natsbroker.broker.jetstream.group.StreamGroup;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.ClusterInfo;
import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a replica does while its group has no leader: it answers direct gets, and reports the lost quorum. With a leader that alone answers, so that
 * a client reads what it has written. Owned by the control lane.
 */
final class LeaderWatch {

    /** Longer than an election takes. */
    private static final Duration READS_AFTER = Duration.ofSeconds(2);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    private final ClusterContext cluster;
    private final Seat seat;
    private final StreamGroup streams;
    private Set<StreamCopy> reading = Set.of();
    private boolean wasCurrent;
    private long ledAt;
    private long reportedAt;

    LeaderWatch(ClusterContext cluster, Seat seat, StreamGroup streams) {
        this.cluster = cluster;
        this.seat = seat;
        this.streams = streams;
        this.ledAt = cluster.pace().nanoTime();
        this.reportedAt = ledAt;
    }

    /** Called after each heartbeat of any server. */
    void noteLeader() {
        if (cluster.roster().leaderOf(seat.group().id()) != null) {
            ledAt = cluster.pace().nanoTime();
            reportedAt = ledAt;
            ReplicaStatus status = seat.status();
            wasCurrent = status.log().leader() == null ? wasCurrent : status.isCurrent(cluster.self());
            keepReading(Set.of());
        }
    }

    /** Called about once a second. */
    void review() {
        noteLeader();
        if (cluster.pace().hasPassed(READS_AFTER, ledAt)) {
            ReplicaStatus status = seat.status();
            boolean isCurrent = wasCurrent && status.isLoaded() && status.trouble() == null && status.lag() == 0;
            keepReading(
                    isCurrent
                            ? streams.copies().stream().filter(this::startReads).collect(Collectors.toSet())
                            : Set.of());
        }
        if (cluster.pace().hasPassed(REPORT_INTERVAL, reportedAt)
                && cluster.catalog().isUsed(seat.group())) {
            reportedAt = cluster.pace().nanoTime();
            cluster.log()
                    .warn("JetStream: group " + seat.status().group()
                            + " has no leader, its streams wait: a majority of "
                            + new TreeSet<>(seat.group().servers()) + " has to run and be connected");
            streams.copies().forEach(this::tellQuorumLost);
        }
    }

    /** Returns whether the copy is one that answers. */
    private boolean startReads(StreamCopy copy) {
        StreamRecord stream = cluster.catalog().find(Home.keyOf(copy));
        JetStreamAccount account = cluster.engine().account(copy.account());
        if (stream == null
                || account == null
                || !stream.config().allowDirect()
                || stream.site().copy() != cluster.numberOf(copy)) {
            return false;
        }
        copy.change(() -> copy.startReads(account, stream.config()));
        return true;
    }

    private void keepReading(Set<StreamCopy> wanted) {
        reading.stream().filter(copy -> !wanted.contains(copy)).forEach(copy -> copy.change(copy::stopReads));
        reading = wanted;
    }

    private void tellQuorumLost(StreamCopy copy) {
        StreamKey key = Home.keyOf(copy);
        ClusterInfo servers = new ClusterInfos(cluster).ofGroup(key, seat, null);
        ClusterParts.Advisories advisories = cluster.parts().advisories();
        advisories.publish(key.account(), ClusterAdvisory.quorumLost(key, null, servers));
        cluster.onControl(copy.ask(copy::consumers))
                .thenAccept(consumers -> consumers.forEach(each -> advisories.publish(
                        key.account(),
                        ClusterAdvisory.quorumLost(key, each.definition().name(), servers))));
    }
}
