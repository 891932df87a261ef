package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.config.JetStreamMeterOptions;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * JetStream's metrics as meters {@code nats.broker.jetstream.…}. The lanes are queried when a meter is read, but at most once a second, so
 * that one query serves all meters of a scrape. It also finds new and deleted streams and consumers, whose meters follow in this scrape or the
 * next. Thread-safe.
 */
final class JetStreamMeters implements AutoCloseable {
    private static final String PREFIX = "nats.broker.jetstream.";
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final BrokerView broker;
    private final JetStreamView view;
    private final MeterRegistry registry;
    private final JetStreamMeterOptions options;
    private final JetStreamAssetMeters assets;
    private final List<Meter> meters = new ArrayList<>();
    private final ReentrantLock looking = new ReentrantLock();
    private volatile JetStreamStats stats = JetStreamStats.NONE;
    private volatile Instant lookedAt = Instant.MIN;
    private volatile @Nullable ClusterFigures cluster;
    private volatile boolean closed;

    JetStreamMeters(BrokerView broker, JetStreamView view, MeterRegistry registry) {
        this.broker = broker;
        this.view = view;
        this.registry = registry;
        this.options = broker.options().monitor().jetStreamMeters();
        this.assets = new JetStreamAssetMeters(registry, this::current);
    }

    void bind() {
        bindStorage("memory", true);
        bindStorage("file", false);
        List.of(StorageOutlook.Kind.values()).forEach(this::bindOutlook);
        gauge(
                "accounts",
                "Accounts that have JetStream",
                Tags.empty(),
                each -> view.engine().accounts().size());
        gauge(
                "streams",
                "Streams of all accounts",
                Tags.empty(),
                each -> current().sums().streams());
        gauge(
                "consumers",
                "Consumers of all streams",
                Tags.empty(),
                each -> current().sums().consumers());
        gauge(
                "messages",
                "Messages in all streams",
                Tags.empty(),
                each -> current().sums().messages());
        gauge(
                "problems",
                "Problems that /healthz reports",
                Tags.empty(),
                each -> current().problems());
        gauge(
                "disk.free.bytes",
                "Free space on the disk of the store",
                Tags.empty(),
                each -> view.engine().usableBytes());
        counter(
                "dead.letters",
                "Dead letters that consumers have written",
                each -> view.engine().deadLettersWritten());
        counter(
                "mqtt.queue.dropped",
                "Messages that MQTT sessions have lost at the limits of their queues",
                each -> view.engine().queueDrops());
        counter(
                "api.requests",
                "Requests that the API has answered",
                each -> view.api().total());
        counter(
                "api.errors",
                "Requests that the API has answered with an error",
                each -> view.api().errors());
        for (int lane = 0; lane < view.engine().laneCount(); lane++) {
            bindLane(lane);
        }
        if (view.cluster() != null) {
            meters.addAll(new ReplicationMeters(this::currentCluster).bind(registry));
        }
        current();
    }

    private void bindStorage(String storage, boolean memory) {
        StorageUsage usage = view.engine().usage();
        Tags tags = Tags.of("storage", storage);
        gauge("used.bytes", "Bytes of stored messages", tags, each -> usage.used(memory));
        gauge("reserved.bytes", "Bytes that streams have reserved", tags, each -> usage.reserved(memory));
        gauge("max.bytes", "Bytes that may be stored; negative for no limit", tags, each -> usage.max(memory));
    }

    private void bindOutlook(StorageOutlook.Kind kind) {
        Tags tags = Tags.of("storage", kind.name().toLowerCase(Locale.ROOT));
        Supplier<StorageOutlook> outlook = () -> view.engine().storageWatch().outlook(kind);
        gauge(
                "refusing",
                "1 while messages are refused for want of space",
                tags,
                each -> outlook.get().refusingSince() == null ? 0 : 1);
        gauge("time.left.seconds", "Time until the storage is full at its present growth", tags, each -> {
            Duration left = outlook.get().timeLeft();
            return left == null ? Double.POSITIVE_INFINITY : left.toSeconds();
        });
    }

    private void bindLane(int number) {
        Tags tags = Tags.of("lane", Integer.toString(number));
        gauge(
                "journal.waiting",
                "Responses waiting for the disk",
                tags,
                each -> lane(number, LaneFigures::waitingAnswers));
        gauge(
                "journal.waiting.bytes",
                "Bytes that are not durable yet",
                tags,
                each -> lane(number, lane -> lane.journal().waitingBytes()));
        gauge(
                "journal.overloaded",
                "1 while checkpoints do not keep up or the disk is full",
                tags,
                each -> lane(number, lane -> lane.journal().overloaded() ? 1 : 0));
        meters.add(FunctionTimer.builder(
                        PREFIX + "journal.sync",
                        this,
                        each -> (long) each.lane(number, lane -> lane.journal().syncs()),
                        each -> each.lane(number, lane -> lane.journal().syncNanos()),
                        TimeUnit.NANOSECONDS)
                .description("Syncs of the journal to disk")
                .tags(tags)
                .register(registry));
    }

    /** A metric of a lane; 0 while the lane does not respond. */
    private double lane(int number, ToDoubleFunction<LaneFigures> figure) {
        LaneFigures lane = current().lanes().get(number);
        return lane == null ? 0 : figure.applyAsDouble(lane);
    }

    private void gauge(String name, String description, Tags tags, ToDoubleFunction<JetStreamMeters> value) {
        meters.add(Gauge.builder(PREFIX + name, this, value)
                .description(description)
                .tags(tags)
                .strongReference(true)
                .register(registry));
    }

    private void counter(String name, String description, ToDoubleFunction<JetStreamMeters> value) {
        meters.add(FunctionCounter.builder(PREFIX + name, this, value)
                .description(description)
                .register(registry));
    }

    /** Statistics that are at most a second old; during another thread's refresh, the previous ones. */
    private JetStreamStats current() {
        if (!closed && isStale() && looking.tryLock()) {
            try {
                look();
            } finally {
                looking.unlock();
            }
        }
        return stats;
    }

    private ClusterFigures currentCluster() {
        current();
        return Objects.requireNonNullElse(cluster, ClusterFigures.UNFOUNDED);
    }

    private boolean isStale() {
        Instant last = lookedAt;
        return last.equals(Instant.MIN)
                || Duration.between(last, broker.now()).abs().compareTo(FRESH) >= 0;
    }

    private void look() {
        if (isStale()) {
            lookedAt = broker.now(); // first: the meters registered below may be read immediately
            stats = JetStreamStats.of(view, options, stats);
            cluster = new LaneInquiry().cluster(view);
            assets.show(stats);
        }
    }

    /** Removes the meters. */
    @Override
    public void close() {
        closed = true;
        looking.lock();
        try {
            stats = JetStreamStats.NONE;
            assets.show(stats);
            meters.forEach(registry::remove);
        } finally {
            looking.unlock();
        }
    }
}
