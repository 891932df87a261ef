package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.Partition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Words the findings of partitions as those of their stream, and makes one of all that differ only in the partition. Other servers give that
 * finding the same id for the partitions that they lead, so a client joins the numbers. Used by one thread.
 */
final class PartitionGrouping {
    private final Map<StreamKey, Partition> partitions = new HashMap<>();

    void add(PartitionedStream stream) {
        stream.partitions().forEach(each -> partitions.put(new StreamKey(stream.account(), each.name()), each));
    }

    /** Notes the partition in a finding that is about one. */
    Finding marked(Finding finding) {
        Partition partition = partitions.get(new StreamKey(finding.about().account(), finding.about().stream()));
        return partition == null || finding.partitions() != null
                ? finding
                : finding.in(new AffectedPartitions(partition.whole(), List.of(partition.number())));
    }

    /** Groups {@linkplain #marked marked} findings, and keeps their order. The most urgent of a group stands for it. */
    static List<Finding> grouped(List<Finding> findings) {
        return findings.stream()
                .collect(Collectors.groupingBy(Finding::key, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(PartitionGrouping::joined)
                .toList();
    }

    private static Finding joined(List<Finding> group) {
        Finding first = group.get(0);
        AffectedPartitions own = first.partitions();
        if (own == null || own.numbers().isEmpty()) {
            return first;
        }
        List<Integer> numbers = group.stream()
                .flatMap(each -> Stream.ofNullable(each.partitions()))
                .flatMap(each -> each.numbers().stream())
                .sorted()
                .toList();
        return worded(group, own.stream(), own.numbers().get(0)).in(new AffectedPartitions(own.stream(), numbers));
    }

    /** A title with the figures of one partition must not read as if they were those of the whole. */
    private static Finding worded(List<Finding> group, String whole, int number) {
        Finding first = group.get(0);
        String consumer = first.about().consumer();
        String what = whatIn(first);
        if (what == null) {
            return first;
        }
        if (group.size() > 1 && group.stream().allMatch(each -> what.equals(whatIn(each)))) {
            return first.titled(labelOf(whole, consumer) + what + " in several partitions")
                    .because("Partition " + number + ": " + first.cause());
        }
        String partition = number + " of " + whole;
        return first.titled(
                (consumer.isEmpty() ? "Partition " + partition : labelOf("partition " + partition, consumer)) + what);
    }

    /** What follows the stream or consumer in a title; null if the title begins otherwise. */
    private static @Nullable String whatIn(Finding finding) {
        String label = labelOf(finding.about().stream(), finding.about().consumer());
        return finding.title().startsWith(label + ' ') ? finding.title().substring(label.length()) : null;
    }

    private static String labelOf(String stream, String consumer) {
        return (consumer.isEmpty() ? Affected.stream("", stream) : Affected.consumer("", stream, consumer)).label();
    }
}
