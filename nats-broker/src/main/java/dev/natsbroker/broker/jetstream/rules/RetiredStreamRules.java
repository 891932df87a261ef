package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps a stream retired that has given its subjects to partitions. A service that knows nothing of those declares the stream as it was, at each
 * start. That succeeds, since its publishes are stored. But the stream does not get the subjects back, or it would store each message once more.
 */
public final class RetiredStreamRules {
    private RetiredStreamRules() {}

    /** The requested configuration, unless partitions have replaced the stream. */
    public static StreamConfig applyTo(StreamConfig requested, StreamLookup streams) {
        StreamConfig config = streams.find(Partition.nameOf(requested.name(), 0));
        Partition first = config == null ? null : Partition.in(config);
        StreamConfig present = streams.find(requested.name());
        if (first == null
                || !first.replaces(present)
                || !(first.sharesSubjectsWith(requested) || (present != null && Partition.isRetired(present)))) {
            return requested;
        }
        Stream<String> others = requested.subjects().stream()
                .filter(subject -> !Subjects.isValid(subject)
                        || first.filters().stream().noneMatch(taken -> Subjects.covers(taken, subject)));
        Map<String, String> metadata = new TreeMap<>(requested.metadata());
        metadata.put(Partition.STATE, Partition.RETIRED);
        return requested.toBuilder()
                .subjects(Stream.concat(Stream.of(requested.name() + ".retired.>"), others)
                        .distinct()
                        .toList())
                .republish(null)
                .metadata(metadata)
                .build();
    }
}
