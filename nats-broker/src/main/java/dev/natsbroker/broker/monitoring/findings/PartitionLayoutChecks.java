package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.SubjectSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that the partitions of a stream are complete, agree, and have its name and subjects to themselves.
 *
 * @param all the streams of its account
 */
record PartitionLayoutChecks(Inspection inspection, PartitionedStream stream, List<StreamConfig> all) {
    /** An application creates the partitions, or their consumers, one after the other. */
    static final Duration CREATION = Duration.ofMinutes(1);

    /**
     * The first partition is created last.
     *
     * @param created when each stream of the account was created
     * @param unreadable the streams whose files are there, which is another finding
     */
    void missing(Map<String, Instant> created, Set<String> unreadable) {
        List<Integer> missing = numbers(name -> !created.containsKey(name) && !unreadable.contains(name));
        Instant recently = inspection.now().date().minus(CREATION);
        boolean isBeingCreated = missing.contains(0)
                && stream.partitions().stream()
                        .anyMatch(each ->
                                created.getOrDefault(each.name(), recently).isAfter(recently));
        if (!missing.isEmpty() && !isBeingCreated) {
            add(
                    stream.about()
                            .problem(FindingKind.PARTITION_MISSING, "lacks " + Phrases.partitions(missing))
                            .because("It has " + Phrases.count(stream.first().count(), "partition")
                                    + ", but there is no stream "
                                    + Partition.nameOf(stream.name(), missing.get(0))
                                    + ". Messages with the keys of a missing partition cannot be stored.")
                            .remedy(
                                    "Restore what is missing from a backup. Or start the application that declares the stream once with"
                                            + " nats.jetstream.provision=update, which creates it empty. If the stream is no longer needed, delete its other partitions."));
        }
    }

    void mismatch() {
        Partition first = stream.first();
        List<Partition> others = stream.partitions().stream()
                .filter(each -> !first.agreesWith(each) || each.number() >= first.count())
                .toList();
        if (!others.isEmpty()) {
            Partition other = others.get(0);
            add(
                    stream.about()
                            .problem(FindingKind.PARTITION_MISMATCH, "has partitions that disagree")
                            .because(first.name() + " says " + first.division() + ", and " + other.name() + " says "
                                    + other.division() + ". A key that is sent to two partitions loses its order.")
                            .remedy(
                                    "Correct the metadata of "
                                            + Phrases.partitions(others.stream()
                                                    .map(Partition::number)
                                                    .toList())
                                            + ", or delete what is left of an earlier stream. If partitions were being added, start an application that declares the stream."));
        }
        Set<String> undescribed = plainStreams().map(StreamConfig::name).collect(Collectors.toSet());
        List<Integer> numbers = numbers(undescribed::contains);
        if (!numbers.isEmpty()) {
            add(stream.about()
                    .part("metadata")
                    .problem(FindingKind.PARTITION_MISMATCH, "lacks the metadata of " + Phrases.partitions(numbers))
                    .because("The stream " + Partition.nameOf(stream.name(), numbers.get(0))
                            + " does not say that it is a partition, so applications that declare " + stream.name()
                            + " do not start.")
                    .remedy("An update replaces all metadata. Copy the keys that begin with \"partition.\" from "
                            + first.name() + ", with the right partition.number."));
        }
    }

    /** The server does not refuse these streams, because the partitions have other names and subjects than applications use. */
    void conflicts(List<PartitionedStream> partitioned) {
        SubjectSet subjects = SubjectSet.of(stream.first().filters());
        plainStreams().forEach(plain -> {
            boolean hasItsName = plain.name().equals(stream.name());
            if (hasItsName && !Partition.isRetired(plain)) {
                conflict(
                        plain.name(),
                        "shares its name with a stream without partitions",
                        "Clients that use that name may get either.");
            } else if (!hasItsName && subjects.overlaps(SubjectSet.of(plain.subjects()))) {
                conflict(
                        plain.name(),
                        "shares subjects with stream " + plain.name(),
                        "That stream stores and acknowledges a publish beside the partition, so a client may get the answer of either.");
            }
        });
        for (PartitionedStream other : partitioned) {
            if (other.name().compareTo(stream.name()) > 0
                    && subjects.overlaps(SubjectSet.of(other.first().filters()))) {
                conflict(
                        other.name(),
                        "shares subjects with stream " + other.name(),
                        "Both have partitions, and it depends on the publisher whether one stores a message or both do.");
            }
        }
    }

    private void conflict(String other, String what, String consequence) {
        add(stream.about()
                .part(other)
                .problem(FindingKind.PARTITION_CONFLICT, what)
                .because("Its partitions are for "
                        + String.join(", ", stream.first().filters()) + ". " + consequence)
                .remedy(
                        "Look at the messages of the other stream, then delete it, or replace it by one with another name and other subjects."
                                + " A stream that is to have copies can name the partitions as its sources."));
    }

    private Stream<StreamConfig> plainStreams() {
        return all.stream().filter(config -> Partition.in(config) == null);
    }

    private List<Integer> numbers(Predicate<String> byName) {
        return IntStream.range(0, stream.first().count())
                .filter(number -> byName.test(Partition.nameOf(stream.name(), number)))
                .boxed()
                .toList();
    }

    private void add(Finding finding) {
        inspection.add(stream.ofWhole(finding));
    }
}
