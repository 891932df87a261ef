package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.PartitionSummary;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.subject.SubjectSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Finds the clients that wait on a stream whose messages now go to its partitions. They see no error and no lag.
 *
 * @param partitions the summaries of all of them
 */
record RetiredStreamCheck(Inspection inspection, PartitionedStream stream, List<PartitionSummary> partitions) {
    /** Twice the time in which the starter notices partitions. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** @param divided when the last partition was created */
    void run(LedStream retired, Instant divided) {
        Instant recently = inspection.now().date().minus(PATIENCE);
        if (divided.isAfter(recently) || stream.partitions().stream().anyMatch(Partition::isPrepared)) {
            return;
        }
        retired.consumers().stream()
                .filter(each -> inspection.local(each.info().created()).isBefore(recently))
                .filter(each -> each.info().numPending() == 0 && each.info().numAckPending() == 0)
                .filter(each -> wantsMovedSubjects(each.config()) && readsNoPartition(each))
                .forEach(each -> report(each.info().name()));
    }

    private boolean wantsMovedSubjects(ConsumerConfig consumer) {
        return consumer.filters().isEmpty()
                || SubjectSet.of(stream.first().filters()).overlaps(SubjectSet.of(consumer.filters()));
    }

    private boolean readsNoPartition(LedStream.LedConsumer consumer) {
        String reader = PartitionSummary.readerOf(consumer.config(), consumer.progress());
        return reader != null
                && partitions.stream().map(PartitionSummary::readers).noneMatch(readers -> readers.contains(reader));
    }

    private void report(String consumer) {
        long received =
                partitions.stream().mapToLong(PartitionSummary::received).sum();
        inspection.add(Affected.consumer(stream.account(), stream.name(), consumer)
                .finding(
                        received > 0 ? FindingSeverity.PROBLEM : FindingSeverity.WARNING,
                        FindingKind.STREAM_RETIRED,
                        "waits on a retired stream")
                .because("The stream was partitioned, so new messages go to its "
                        + Phrases.count(stream.first().count(), "partition") + " (" + Phrases.messages(received)
                        + " so far). The consumer's client does not receive them, although the consumer shows no lag.")
                .remedy("Change the client to read each of the streams " + Partition.nameOf(stream.name(), 0) + " to "
                        + Partition.nameOf(stream.name(), stream.first().count() - 1)
                        + ", or a stream that has them as its sources."
                        + Silences.hint("the client already does so", FindingKind.STREAM_RETIRED)));
    }
}
