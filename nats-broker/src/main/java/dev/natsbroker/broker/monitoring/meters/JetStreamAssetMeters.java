package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats.ConsumerFigures;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats.ConsumerKey;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats.StreamKey;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamStats.Sums;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of individual accounts, streams and consumers. Each reads the latest statistics; {@link #show}, called by one thread at a time,
 * determines which meters exist.
 */
final class JetStreamAssetMeters {
    private static final String PREFIX = "nats.broker.jetstream.";

    /** One metric for all assets of a kind. */
    private record Figure<V>(MultiGauge gauge, ToDoubleFunction<V> value) {}

    private final MeterRegistry registry;
    private final Supplier<JetStreamStats> stats;
    private final List<Figure<Sums>> ofAccounts = new ArrayList<>();
    private final List<Figure<StreamFigures>> ofStreams = new ArrayList<>();
    private final List<Figure<ConsumerFigures>> ofConsumers = new ArrayList<>();
    private Set<String> accounts = Set.of();
    private Set<StreamKey> streams = Set.of();
    private Set<ConsumerKey> consumers = Set.of();

    /** @param stats the latest statistics at the time a meter is read */
    JetStreamAssetMeters(MeterRegistry registry, Supplier<JetStreamStats> stats) {
        this.registry = registry;
        this.stats = stats;
        add(ofAccounts, "account.streams", "Streams of an account", Sums::streams);
        add(ofAccounts, "account.consumers", "Consumers of an account", Sums::consumers);
        add(ofAccounts, "account.messages", "Messages of an account", Sums::messages);
        add(ofAccounts, "account.bytes", "Bytes of an account's messages", Sums::bytes);
        add(ofStreams, "stream.messages", "Messages of a stream", StreamFigures::messages);
        add(ofStreams, "stream.bytes", "Bytes of a stream's messages", StreamFigures::bytes);
        add(ofStreams, "stream.first.sequence", "Sequence of the oldest message", StreamFigures::firstSequence);
        add(ofStreams, "stream.last.sequence", "Sequence of the newest message", StreamFigures::lastSequence);
        add(ofStreams, "stream.consumers", "Consumers of a stream", StreamFigures::consumers);
        add(
                ofStreams,
                "stream.stalled.seconds",
                "Time for which messages have waited while none was committed",
                stream -> (double) stream.stalled().toSeconds());
        add(
                ofConsumers,
                "consumer.stalled.seconds",
                "Time for which messages have waited while none was finished",
                consumer -> (double) consumer.stalled().toSeconds());
        add(ofConsumers, "consumer.deliveries", "Deliveries, with the repeated ones", ConsumerFigures::deliveries);
        add(ofConsumers, "consumer.pending", "Messages pending delivery", ConsumerFigures::pending);
        add(ofConsumers, "consumer.ack.pending", "Deliveries without acknowledgement", ConsumerFigures::ackPending);
        add(
                ofConsumers,
                "consumer.redelivered",
                "Unacknowledged messages that were redelivered",
                ConsumerFigures::redelivered);
        add(ofConsumers, "consumer.waiting", "Waiting pull requests", ConsumerFigures::waiting);
        add(
                ofConsumers,
                "consumer.ack.floor",
                "Stream sequence up to which all is acknowledged",
                ConsumerFigures::ackFloor);
        add(
                ofConsumers,
                "consumer.missed",
                "Messages that it was due and will never acknowledge",
                ConsumerFigures::missed);
        add(ofConsumers, "consumer.paused", "1 while the consumer is paused", consumer -> consumer.paused() ? 1 : 0);
        add(
                ofConsumers,
                "consumer.dead.letters.held",
                "Dead letters that no stream has stored yet",
                ConsumerFigures::heldDeadLetters);
    }

    private <V> void add(List<Figure<V>> figures, String name, String description, ToDoubleFunction<V> value) {
        MultiGauge gauge =
                MultiGauge.builder(PREFIX + name).description(description).register(registry);
        figures.add(new Figure<>(gauge, value));
    }

    /** Registers meters for the new assets in {@code seen}, and removes those of deleted ones. */
    void show(JetStreamStats seen) {
        accounts = show(
                accounts,
                seen.accounts(),
                ofAccounts,
                JetStreamStats::accounts,
                account -> Tags.of("account", account));
        streams = show(
                streams,
                seen.streams(),
                ofStreams,
                JetStreamStats::streams,
                key -> Tags.of("account", key.account(), "stream", key.stream()));
        consumers = show(
                consumers,
                seen.consumers(),
                ofConsumers,
                JetStreamStats::consumers,
                key -> Tags.of("account", key.account(), "stream", key.stream(), "consumer", key.consumer()));
    }

    private <K, V> Set<K> show(
            Set<K> before,
            Map<K, V> seen,
            List<Figure<V>> figures,
            Function<JetStreamStats, Map<K, V>> kind,
            Function<K, Tags> tags) {
        if (seen.keySet().equals(before)) {
            return before;
        }
        for (Figure<V> figure : figures) {
            List<MultiGauge.Row<?>> rows = new ArrayList<>();
            for (K key : seen.keySet()) {
                rows.add(MultiGauge.Row.of(
                        tags.apply(key),
                        key,
                        each -> read(kind.apply(stats.get()).get(each), figure.value)));
            }
            figure.gauge.register(rows);
        }
        return Set.copyOf(seen.keySet());
    }

    private static <V> double read(@Nullable V figures, ToDoubleFunction<V> value) {
        return figures == null ? Double.NaN : value.applyAsDouble(figures);
    }
}
