package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * A server's state in its JetStream cluster as meters {@code nats.broker.jetstream.cluster.…}.
 *
 * @param figures the latest statistics
 */
record ReplicationMeters(Supplier<ClusterFigures> figures) {

    private static final String PREFIX = "nats.broker.jetstream.cluster.";

    List<Meter> bind(MeterRegistry registry) {
        return List.of(
                gauge(
                        registry,
                        "groups",
                        "Groups of streams that this server belongs to",
                        now -> now.groups().size()),
                gauge(
                        registry,
                        "groups.led",
                        "Groups that this server leads",
                        now -> count(now, ClusterFigures.Group::isLeader)),
                gauge(
                        registry,
                        "groups.leaderless",
                        "Groups of this server that have no leader",
                        now -> count(now, group -> group.leader().isEmpty())),
                gauge(
                        registry,
                        "meta.leader",
                        "1 on the meta leader",
                        now -> now.meta() != null && now.meta().isLeader() ? 1 : 0),
                gauge(
                        registry,
                        "meta.leaderless",
                        "1 while this server knows no meta leader",
                        now -> now.meta() == null || now.meta().leader().isEmpty() ? 1 : 0),
                gauge(
                        registry,
                        "peers.offline",
                        "Offline servers that share a group with this one",
                        ReplicationMeters::offlinePeers),
                gauge(
                        registry,
                        "catching.up",
                        "Replicas of this server in catch-up or repair",
                        now -> now.catchingUp().size()),
                gauge(
                        registry,
                        "lag",
                        "Largest lag, in committed entries, of this server or one of its followers",
                        ReplicationMeters::lag),
                FunctionCounter.builder(
                                PREFIX + "elections",
                                this,
                                each -> each.figures.get().elections())
                        .description("How often this server has become the leader of a group of streams")
                        .register(registry),
                FunctionTimer.builder(
                                PREFIX + "commit",
                                this,
                                each -> each.figures.get().commits(),
                                each -> each.figures.get().commitNanos(),
                                TimeUnit.NANOSECONDS)
                        .description("Time from proposing a block until a majority has it on disk")
                        .register(registry));
    }

    private Meter gauge(
            MeterRegistry registry, String name, String description, ToDoubleFunction<ClusterFigures> value) {
        return Gauge.builder(PREFIX + name, this, each -> value.applyAsDouble(each.figures.get()))
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    private static double count(ClusterFigures now, Predicate<ClusterFigures.Group> counted) {
        return (double) now.groups().stream().filter(counted).count();
    }

    private static double offlinePeers(ClusterFigures now) {
        return (double) Stream.concat(Stream.ofNullable(now.meta()), now.groups().stream())
                .flatMap(group -> group.replicas().stream())
                .filter(PeerInfo::offline)
                .map(PeerInfo::name)
                .distinct()
                .count();
    }

    private static double lag(ClusterFigures now) {
        return (double) now.groups().stream()
                .mapToLong(group -> group.replicas().stream()
                        .mapToLong(PeerInfo::lag)
                        .reduce(group.status().lag(), Math::max))
                .max()
                .orElse(0);
    }
}
