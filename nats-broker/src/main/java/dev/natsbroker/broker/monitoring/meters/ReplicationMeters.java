package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A server's state in its JetStream cluster as meters {@code nats.broker.jetstream.cluster.…}.
 *
 * @param figures the latest statistics
 */
record ReplicationMeters(MeterGroup meters, Supplier<ClusterFigures> figures) {

    void bind() {
        meters.gauge("groups", "Groups of streams that this server belongs to", () -> groups().count());
        meters.gauge("groups.led", "Groups that this server leads", () -> led(groups()));
        meters.gauge("groups.leaderless", "Groups of this server that have no leader", () -> leaderless(groups()));
        meters.gauge("meta.leader", "1 on the meta leader", () -> led(meta()));
        meters.gauge("meta.leaderless", "1 while this server knows no meta leader", () -> knowsMetaLeader() ? 0 : 1);
        meters.gauge("peers.offline", "Offline servers that share a group with this one", this::offlinePeers);
        meters.gauge(
                "catching.up",
                "Replicas of this server in catch-up or repair",
                () -> figures.get().catchingUp().size());
        meters.gauge("lag", "Largest lag, in committed entries, of this server or one of its followers", this::lag);
        meters.counter(
                "elections",
                "How often this server has become the leader of a group of streams",
                () -> figures.get().elections());
        meters.timer(
                "commit",
                "Time from proposing a block until a majority has it on disk",
                () -> figures.get().commits(),
                () -> figures.get().commitNanos());
    }

    private Stream<ClusterFigures.Group> groups() {
        return figures.get().groups().stream();
    }

    private Stream<ClusterFigures.Group> meta() {
        return Stream.ofNullable(figures.get().meta());
    }

    private boolean knowsMetaLeader() {
        return meta().anyMatch(meta -> !meta.leader().isEmpty());
    }

    private static long led(Stream<ClusterFigures.Group> groups) {
        return groups.filter(ClusterFigures.Group::isLeader).count();
    }

    private static long leaderless(Stream<ClusterFigures.Group> groups) {
        return groups.filter(group -> group.leader().isEmpty()).count();
    }

    private long offlinePeers() {
        return Stream.concat(meta(), groups())
                .flatMap(group -> group.replicas().stream())
                .filter(PeerInfo::offline)
                .map(PeerInfo::name)
                .distinct()
                .count();
    }

    private long lag() {
        return groups().mapToLong(group -> group.replicas().stream()
                        .mapToLong(PeerInfo::lag)
                        .reduce(group.status().lag(), Math::max))
                .max()
                .orElse(0);
    }
}
