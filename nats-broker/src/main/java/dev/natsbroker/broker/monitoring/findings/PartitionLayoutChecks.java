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
            add(stream.about()
                    .problem(FindingKind.PARTITION_MISSING, "lacks " + Phrases.partitions(missing))
                    .because("The stream should have "
                            + Phrases.count(stream.first().count(), "partition")
                            + ", but there is no stream "
                            + Partition.nameOf(stream.name(), missing.get(0))
                            + ". Messages with the keys of a missing partition cannot be stored.")
                    .remedy(
                            "Restore the missing partitions from a backup. Or, to create them empty, start the application that"
                                    + " declares the stream once with nats.jetstream.provision=update."
                                    + " If the stream is no longer needed, delete its other partitions."));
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
                            .because(
                                    "The metadata of " + first.name() + " specifies " + first.division()
                                            + ", but that of " + other.name() + " specifies " + other.division()
                                            + ". Messages with the same key can go to different partitions and lose their order.")
                            .remedy(
                                    "Set the partition count and key of " + first.name() + " in the metadata of "
                                            + Phrases.partitions(others.stream()
                                                    .map(Partition::number)
                                                    .toList())
                                            + ", or delete partitions that are left over from an earlier stream."
                                            + " If adding partitions was interrupted, start an application that declares the stream to complete the change."));
        }
        Set<String> undescribed = plainStreams().map(StreamConfig::name).collect(Collectors.toSet());
        List<Integer> numbers = numbers(undescribed::contains);
        if (!numbers.isEmpty()) {
            add(stream.about()
                    .part("metadata")
                    .problem(FindingKind.PARTITION_MISMATCH, "lacks the metadata of " + Phrases.partitions(numbers))
                    .because("The stream " + Partition.nameOf(stream.name(), numbers.get(0))
                            + " has no metadata that marks it as a partition, so applications that declare "
                            + stream.name()
                            + " do not start.")
                    .remedy("Copy the metadata keys that begin with \"partition.\" from " + first.name()
                            + ", and set partition.number to the number of the partition."
                            + " Include these keys in later updates, because an update replaces all metadata."));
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
                        "A client that uses this name may reach either stream.");
            } else if (!hasItsName && subjects.overlaps(SubjectSet.of(plain.subjects()))) {
                conflict(
                        plain.name(),
                        "shares subjects with stream " + plain.name(),
                        "Both the other stream and a partition store and acknowledge a message, so a publisher may get either acknowledgement.");
            }
        });
        for (PartitionedStream other : partitioned) {
            if (other.name().compareTo(stream.name()) > 0
                    && subjects.overlaps(SubjectSet.of(other.first().filters()))) {
                conflict(
                        other.name(),
                        "shares subjects with stream " + other.name(),
                        "Both streams are partitioned. Depending on the publisher, a message is stored in one of them or in both.");
            }
        }
    }

    private void conflict(String other, String what, String consequence) {
        add(stream.about()
                .part(other)
                .problem(FindingKind.PARTITION_CONFLICT, what)
                .because("The partitions store the subjects "
                        + String.join(", ", stream.first().filters()) + ". " + consequence)
                .remedy("Check whether you need the messages of the stream that is not a partition."
                        + " Then delete that stream, or replace it by one with another name and other subjects."
                        + " If it should keep copies of the messages, configure the partitions as its sources."));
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
