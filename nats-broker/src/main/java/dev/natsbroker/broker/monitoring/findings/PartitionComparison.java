package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.PartitionSummary;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the partitions of a stream with each other. A server reports what it finds at the partitions that it leads.
 *
 * @param summaries by the names of streams; has all partitions
 * @param led the partitions that this server leads
 */
record PartitionComparison(
        Inspection inspection,
        PartitionedStream stream,
        Map<String, PartitionSummary> summaries,
        Map<StreamEntry, LedStream> led) {

    /** Fewer messages are no load, however they are divided. */
    private static final long SKEW_MESSAGES_MIN = 10_000;

    /** How many times the average of the other partitions is too much. */
    private static final int SKEW_FACTOR = 3;

    void run(LaneInquiry inquiry) {
        skew(inquiry);
        Instant recently = inspection.now().date().minus(PartitionLayoutChecks.CREATION);
        Set<String> settled = new TreeSet<>();
        led.values().stream()
                .flatMap(partition -> partition.consumers().stream())
                .forEach(consumer -> {
                    String name = consumer.info().name();
                    inspection.silences().read(about(name), consumer.config().metadata());
                    if (inspection.local(consumer.info().created()).isBefore(recently)) {
                        settled.add(name);
                    }
                });
        settled.forEach(this::partial);
    }

    /** A consumer of a few partitions is taken to be meant so, as when each has its own. */
    private void partial(String consumer) {
        List<Integer> without = stream.partitions().stream()
                .filter(each -> !summaryOf(each).durables().contains(consumer))
                .map(Partition::number)
                .toList();
        if (!without.isEmpty() && 2 * without.size() < stream.partitions().size()) {
            inspection.add(stream.ofWhole(about(consumer)
                    .problem(FindingKind.CONSUMER_PARTIAL, "is missing in " + Phrases.partitions(without))
                    .because(
                            "The consumer exists only in the other partitions, so its clients get the messages of most keys, but not of all.")
                    .remedy("Create the consumer in the missing partitions, for example by restarting its listener."
                            + " If it is no longer needed, delete it in all partitions."
                            + Silences.hint("this is intended", FindingKind.CONSUMER_PARTIAL))));
        }
    }

    private void skew(LaneInquiry inquiry) {
        if (stream.partitions().stream().anyMatch(Partition::isPrepared)) {
            return;
        }
        Map<String, Long> received = receivedSinceLastChange();
        Partition busiest = Collections.max(
                stream.partitions(), Comparator.comparingLong(each -> received.getOrDefault(each.name(), 0L)));
        long most = Collections.max(received.values());
        long total = received.values().stream().mapToLong(each -> each).sum();
        int others = stream.partitions().size() - 1;
        List<StreamEntry> here = led.keySet().stream()
                .filter(entry -> entry.name().equals(busiest.name()))
                .toList();
        if (here.isEmpty() || others == 0 || most < SKEW_MESSAGES_MIN || most / SKEW_FACTOR < (total - most) / others) {
            return;
        }
        String busiestKey =
                inquiry.ask(here, consumers -> KeySample.of(consumers.stream().store(), busiest)).values().stream()
                        .map(KeySample::describe)
                        .collect(Collectors.joining());
        inspection.add(stream.ofWhole(stream.about()
                .warning(
                        FindingKind.PARTITION_SKEWED,
                        "has far more messages in partition " + busiest.number() + " than in the others")
                .because("This is one of " + stream.partitions().size() + " partitions, but it has received "
                        + Math.round(100.0 * most / total) + " % of " + Phrases.messages(total) + '.' + busiestKey)
                .remedy(
                        "One server handles all writes of a partition. If that server is overloaded, choose keys that spread the messages more evenly."
                                + Silences.hint("the server keeps up", FindingKind.PARTITION_SKEWED))));
    }

    /** By partition. A parent's earlier messages include those of the keys that have moved. */
    private Map<String, Long> receivedSinceLastChange() {
        Map<String, Long> boundaries = stream.partitions().stream()
                .filter(each -> each.parent() != null)
                .collect(Collectors.toMap(Partition::parent, Partition::boundary, Math::min));
        return stream.partitions().stream().collect(Collectors.toMap(Partition::name, each -> {
            long earlier = boundaries.getOrDefault(each.name(), 0L)
                    - Math.max(0, each.config().firstSeq() - 1);
            return Math.max(0, summaryOf(each).received() - Math.max(0, earlier));
        }));
    }

    private PartitionSummary summaryOf(Partition partition) {
        return Objects.requireNonNull(summaries.get(partition.name()));
    }

    private Affected about(String consumer) {
        return Affected.consumer(stream.account(), stream.name(), consumer);
    }
}
