package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.config.JetStreamMeterOptions;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * JetStream's metrics as meters {@code nats.broker.jetstream.…}. One query of the lanes serves all meters of a scrape. It also finds new and deleted
 * streams and consumers, whose meters follow in this scrape or the next. Thread-safe.
 */
final class JetStreamMeters {
    private final JetStreamView view;
    private final JetStreamMeterOptions options;
    private final MeterGroup meters;
    private final JetStreamAssetMeters assets;
    private final Refresher refresher;
    private volatile JetStreamStats stats = JetStreamStats.NONE;
    private volatile @Nullable ClusterFigures cluster;

    JetStreamMeters(BrokerView broker, JetStreamView view, MeterRegistry registry) {
        this.view = view;
        this.options = broker.options().monitor().jetStreamMeters();
        this.meters = new MeterGroup(registry).below("jetstream");
        this.assets = new JetStreamAssetMeters(registry, this::current);
        this.refresher = new Refresher(broker, this::query);
    }

    void bind() {
        JetStream engine = view.engine();
        bindStorage(meters.tagged("storage", "memory"), true);
        bindStorage(meters.tagged("storage", "file"), false);
        List.of(StorageOutlook.Kind.values()).forEach(this::bindOutlook);
        meters.gauge(
                "accounts",
                "Accounts that have JetStream",
                () -> engine.accounts().size());
        meters.gauge(
                "streams", "Streams of all accounts", () -> current().sums().streams());
        meters.gauge(
                "consumers", "Consumers of all streams", () -> current().sums().consumers());
        meters.gauge(
                "messages", "Messages in all streams", () -> current().sums().messages());
        meters.gauge(
                "problems", "Problems that /healthz reports", () -> current().problems());
        meters.gauge("disk.free.bytes", "Free space on the disk of the store", engine::usableBytes);
        meters.counter("dead.letters", "Dead letters that consumers have written", engine::deadLettersWritten);
        meters.counter(
                "mqtt.queue.dropped",
                "Messages that MQTT sessions have lost at the limits of their queues",
                engine::queueDrops);
        meters.counter(
                "api.requests",
                "Requests that the API has answered",
                () -> view.api().total());
        meters.counter(
                "api.errors",
                "Requests that the API has answered with an error",
                () -> view.api().errors());
        for (int lane = 0; lane < engine.laneCount(); lane++) {
            bindLane(lane);
        }
        if (view.cluster() != null) {
            new ReplicationMeters(meters.below("cluster"), this::currentCluster).bind();
        }
        refresher.refresh();
    }

    private void bindStorage(MeterGroup storage, boolean memory) {
        StorageUsage usage = view.engine().usage();
        storage.gauge("used.bytes", "Bytes of stored messages", () -> usage.used(memory));
        storage.gauge("reserved.bytes", "Bytes that streams have reserved", () -> usage.reserved(memory));
        storage.gauge("max.bytes", "Bytes that may be stored; negative for no limit", () -> usage.max(memory));
    }

    private void bindOutlook(StorageOutlook.Kind kind) {
        MeterGroup storage = meters.tagged("storage", kind.name().toLowerCase(Locale.ROOT));
        Supplier<StorageOutlook> outlook = () -> view.engine().storageWatch().outlook(kind);
        storage.gauge(
                "refusing",
                "1 while messages are refused for want of space",
                () -> outlook.get().refusingSince() == null ? 0 : 1);
        storage.gauge("time.left.seconds", "Time until the storage is full at its present growth", () -> {
            Duration left = outlook.get().timeLeft();
            return left == null ? Double.POSITIVE_INFINITY : left.toSeconds();
        });
    }

    private void bindLane(int number) {
        MeterGroup journal = meters.below("journal").tagged("lane", Integer.toString(number));
        journal.gauge("waiting", "Responses waiting for the disk", () -> lane(number, LaneFigures::waitingAnswers));
        journal.gauge(
                "waiting.bytes",
                "Bytes that are not durable yet",
                () -> lane(number, lane -> lane.journal().waitingBytes()));
        journal.gauge(
                "overloaded",
                "1 while checkpoints do not keep up or the disk is full",
                () -> lane(number, lane -> lane.journal().overloaded() ? 1 : 0));
        journal.timer(
                "sync",
                "Syncs of the journal to disk",
                () -> lane(number, lane -> lane.journal().syncs()),
                () -> lane(number, lane -> lane.journal().syncNanos()));
    }

    /** A metric of a lane; 0 while the lane does not respond. */
    private long lane(int number, ToLongFunction<LaneFigures> figure) {
        LaneFigures lane = current().lanes().get(number);
        return lane == null ? 0 : figure.applyAsLong(lane);
    }

    private JetStreamStats current() {
        refresher.refresh();
        return stats;
    }

    private ClusterFigures currentCluster() {
        refresher.refresh();
        return Objects.requireNonNullElse(cluster, ClusterFigures.UNFOUNDED);
    }

    private void query() {
        stats = JetStreamStats.of(view, options, stats);
        cluster = new LaneInquiry().cluster(view);
        assets.show(stats);
    }

    /** Removes the meters. */
    void close() {
        refresher.close(() -> {
            stats = JetStreamStats.NONE;
            assets.show(stats);
            meters.remove();
        });
    }
}
