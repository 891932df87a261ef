package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a stream that this server leads. Immutable.
 *
 * @param replicas the other servers that have it
 * @param origins its mirror or its sources
 * @param consumers those of clients
 * @param links the consumers that mirrors and sources have created
 * @param schedules how many of its messages are schedules
 * @param oldestAge the age of its oldest message; zero without one
 */
record LedStream(
        StreamFigures figures,
        List<PeerInfo> replicas,
        List<StreamSourceInfo> origins,
        List<LedConsumer> consumers,
        List<LedConsumer> links,
        int schedules,
        Duration oldestAge) {

    record LedConsumer(ConsumerConfig config, ConsumerInfo info, ConsumerProgress progress) {

        /** How many messages it has yet to deliver, or has delivered without an ack. */
        long claimed() {
            return info.numPending() + info.numAckPending() + progress.exhausted();
        }
    }

    /** Called on the stream's lane, so it only copies. */
    static LedStream of(StreamConsumers consumers) {
        var stream = consumers.stream();
        ClusterInfo cluster = stream.host().cluster();
        StreamSourceInfo mirror = stream.mirrorInfo();
        ReadableStore store = stream.store();
        Map<Boolean, List<LedConsumer>> byDirect = consumers.all().stream()
                .map(each -> new LedConsumer(each.config(), each.info(each.config()), each.progress()))
                .collect(Collectors.partitioningBy(each -> each.config().direct()));
        long firstTime = store.firstTimeNanos();
        return new LedStream(
                StreamFigures.of(consumers),
                cluster == null ? List.of() : cluster.replicas(),
                mirror == null ? stream.sourceInfos() : List.of(mirror),
                byDirect.getOrDefault(false, List.of()),
                byDirect.getOrDefault(true, List.of()),
                stream.scheduleCount(),
                Duration.ofNanos(firstTime == 0 ? 0 : stream.ageOf(store.firstSequence(), firstTime)));
    }

    Stream<LedConsumer> allConsumers() {
        return Stream.concat(consumers.stream(), links.stream());
    }
}
