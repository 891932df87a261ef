package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The partitions of one stream that exist.
 *
 * @param partitions at least one, in the order of their numbers
 */
record PartitionedStream(String account, List<Partition> partitions) {

    /** The partitioned streams among those of an account. */
    static List<PartitionedStream> among(String account, List<StreamConfig> streams) {
        return streams.stream()
                .flatMap(config -> Stream.ofNullable(Partition.in(config)))
                .sorted(Comparator.comparingInt(Partition::number))
                .collect(Collectors.groupingBy(Partition::whole, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(partitions -> new PartitionedStream(account, partitions))
                .toList();
    }

    /** The partition whose metadata counts, because applications read it. */
    Partition first() {
        return partitions.get(0);
    }

    String name() {
        return first().whole();
    }

    Affected about() {
        return Affected.stream(account, name());
    }

    /** Marks a finding as one of the whole, since no stream has its name. */
    Finding ofWhole(Finding finding) {
        return finding.in(new AffectedPartitions(name(), List.of()));
    }
}
