package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import java.util.List;

/**
 * The state of a stream that this server leads. Immutable.
 *
 * @param replicas the other servers that have it
 * @param origins its mirror or its sources
 * @param consumers those of clients
 */
record LedStream(
        StreamFigures figures, List<PeerInfo> replicas, List<StreamSourceInfo> origins, List<LedConsumer> consumers) {

    record LedConsumer(ConsumerConfig config, ConsumerInfo info, ConsumerProgress progress) {}

    /** Called on the stream's lane, so it only copies. */
    static LedStream of(StreamConsumers consumers) {
        Stream stream = consumers.stream();
        ClusterInfo cluster = stream.host().cluster();
        StreamSourceInfo mirror = stream.mirrorInfo();
        return new LedStream(
                StreamFigures.of(consumers),
                cluster == null ? List.of() : cluster.replicas(),
                mirror == null ? stream.sourceInfos() : List.of(mirror),
                consumers.all().stream()
                        .filter(each -> !each.config().direct())
                        .map(each -> new LedConsumer(each.config(), each.info(each.config()), each.progress()))
                        .toList());
    }
}
