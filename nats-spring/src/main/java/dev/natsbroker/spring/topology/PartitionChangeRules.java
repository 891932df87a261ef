package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.partition.PartitionState;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.api.Mirror;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a change of partitions after which a stream would lose messages, or keep them in the wrong place.
 *
 * @param all the streams of the account
 */
record PartitionChangeRules(Partitioning target, List<StreamInfo> all) {
    void check(StreamConfiguration parent, List<Integer> children) {
        String feature = featureThatStaysIn(parent);
        if (feature != null) {
            throw refusal(
                    target,
                    "'" + parent.getName() + "' has " + feature
                            + ", which cannot move to another partition; keep it as it is");
        }
        if (target.stream().equals(parent.getName()) && PartitionState.of(parent) == PartitionState.OPEN) {
            parent.getSubjects().forEach(this::requireKept);
        }
        List<String> added = children.stream().map(target::streamOf).toList();
        all.forEach(other -> requireCompleteCopy(other.getConfiguration(), String.valueOf(parent.getName()), added));
    }

    private @Nullable String featureThatStaysIn(StreamConfiguration parent) {
        if (parent.getAllowMsgSchedules() || parent.getAllowMessageCounter()) {
            return "schedules or counters";
        }
        if (parent.getSealed() || parent.getNoAck()) {
            return "the setting sealed or no_ack";
        }
        boolean transforms =
                parent.getSubjectTransform() != null && target.stream().equals(parent.getName());
        return transforms || parent.getMirror() != null || !sourcesOf(parent).isEmpty()
                ? "a mirror, sources or a subject transform"
                : null;
    }

    private void requireKept(String subject) {
        if (!target.overlaps(List.of(subject))) {
            throw refusal(
                    target,
                    "it would lose its subject '" + subject
                            + "'; declare that too, or first remove it from the stream");
        }
    }

    private void requireCompleteCopy(StreamConfiguration other, String parent, List<String> added) {
        Mirror mirror = other.getMirror();
        if (mirror != null
                && mirror.getExternal() == null
                && parent.equals(target.stream())
                && parent.equals(mirror.getName())) {
            throw refusal(
                    target,
                    "its mirror '" + other.getName()
                            + "' would get no more messages; replace it by a stream with sources");
        }
        List<String> sources = sourcesOf(other).stream()
                .filter(source -> source.getExternal() == null)
                .map(source -> String.valueOf(source.getName()))
                .toList();
        if (sources.contains(parent) && !sources.containsAll(added)) {
            throw refusal(
                    target,
                    "stream '" + other.getName() + "' copies '" + parent + "', and would miss messages; first add "
                            + added + " to its sources");
        }
    }

    private static List<Source> sourcesOf(StreamConfiguration stream) {
        return Objects.requireNonNullElse(stream.getSources(), List.of());
    }

    static TopologyException refusal(Partitioning target, String why) {
        return new TopologyException(
                "Stream '" + target.stream() + "' cannot get " + target + ": " + why,
                "stream '" + target.stream() + "'",
                List.of(),
                0,
                null);
    }
}
