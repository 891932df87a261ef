package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StarterSigns;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the partitions of a stream are compared by. Servers send it to each other.
 *
 * @param received how many messages the stream has stored since it was created, with those that were removed
 * @param durables the names of the durable consumers of clients
 * @param readers see {@link #readerOf}
 */
public record PartitionSummary(long received, List<String> durables, List<String> readers) {
    /** A client that polls, or works on a batch, has no request open in between. */
    private static final Duration POLL_PAUSE_MAX = Duration.ofSeconds(30);

    /** Called on the stream's lane. */
    public static PartitionSummary of(StreamConsumers consumers) {
        var stream = consumers.stream();
        return new PartitionSummary(
                stream.store().lastSequence() - Math.max(0, stream.config().firstSeq() - 1),
                consumers.all().stream()
                        .filter(each ->
                                each.config().isDurable() && !each.config().direct())
                        .map(each -> each.name())
                        .toList(),
                consumers.all().stream()
                        .map(each -> readerOf(each.config(), each.progress()))
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList());
    }

    /**
     * What a client's consumers have in common in all partitions: their durable name, which is empty for ephemeral ones. Null if the consumer has no
     * client, or belongs to a stream, or to a listener of the starter, which finds the partitions by itself.
     */
    public static @Nullable String readerOf(ConsumerConfig config, ConsumerProgress progress) {
        boolean hasClient = progress.runs().last() != null
                && progress.withoutClient().compareTo(config.isDurable() ? POLL_PAUSE_MAX : Duration.ZERO) <= 0;
        boolean isOfListener = StarterSigns.isOfListener(config);
        return hasClient && !isOfListener && !config.direct() && !config.sourcing() ? config.durableName() : null;
    }
}
