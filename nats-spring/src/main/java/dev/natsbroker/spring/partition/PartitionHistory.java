package dev.natsbroker.spring.partition;

import dev.natsbroker.spring.support.StarterMetadata;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The counts that a stream has had. Each is a multiple of the one before, so a new partition takes its keys from one <i>parent</i>, and no key moves to an
 * older partition.
 *
 * @param counts ascending, without the present one; 0 stands for the stream without partitions
 * @param idsExpireAt when the parents have forgotten the message ids from before the last change
 */
public record PartitionHistory(List<Integer> counts, Instant idsExpireAt) {
    static final PartitionHistory NONE = new PartitionHistory(List.of(), Instant.EPOCH);

    static PartitionHistory in(Map<String, String> metadata) {
        String counts = StarterMetadata.PARTITION_FORMER_COUNTS.in(metadata);
        return counts == null
                ? NONE
                : new PartitionHistory(
                        Stream.of(counts.split(" ")).map(Integer::valueOf).toList(),
                        Instant.ofEpochSecond(
                                Long.parseLong(StarterMetadata.PARTITION_FORMER_IDS_EXPIRE.in(metadata, "0"))));
    }

    void addTo(Map<String, String> metadata) {
        if (!isEmpty()) {
            metadata.put(
                    StarterMetadata.PARTITION_FORMER_COUNTS.key(),
                    counts.stream().map(String::valueOf).collect(Collectors.joining(" ")));
        }
        if (idsExpireAt.isAfter(Instant.EPOCH)) {
            metadata.put(
                    StarterMetadata.PARTITION_FORMER_IDS_EXPIRE.key(), Long.toString(idsExpireAt.getEpochSecond()));
        }
    }

    public PartitionHistory plus(int count) {
        return new PartitionHistory(
                Stream.concat(counts.stream(), Stream.of(count)).toList(), Instant.EPOCH);
    }

    public PartitionHistory withIdsExpiringAt(Instant time) {
        return new PartitionHistory(counts, time);
    }

    public boolean isEmpty() {
        return counts.isEmpty();
    }

    public boolean beganUndivided() {
        return counts.contains(0);
    }

    /** The count before the last change; 0 if there were no partitions. */
    public int lastCount() {
        return isEmpty() ? 0 : counts.get(counts.size() - 1);
    }

    public boolean hasParent(int number) {
        return !isEmpty() && number >= counts.get(0);
    }

    /** For a partition that has one; may be {@link Partitioning#UNDIVIDED}. */
    public int parentOf(int number) {
        return placeOf(number, counts.stream().filter(count -> count <= number).reduce(0, Math::max));
    }

    /** Where the keys of a partition were at a former count. */
    public static int placeOf(int number, int formerCount) {
        return formerCount == 0 ? Partitioning.UNDIVIDED : number % formerCount;
    }

    /** Whether the keys of a partition are in {@code place}, or have been. */
    public boolean isOrWasIn(int number, int place) {
        return number == place || (hasParent(number) && isOrWasIn(parentOf(number), place));
    }
}
