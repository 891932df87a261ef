package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.api.StreamState;
import io.nats.client.api.SubjectTransform;
import io.nats.client.support.JsonSerializable;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * What an update makes of a stream or bucket: as {@link ConsumerUpdate}, it takes nothing away that another release may have asked for.
 * Single-use.
 */
final class StreamUpdate {
    private final StreamInfo existing;
    private final StreamConfiguration present;
    private final StreamConfiguration declared;
    private final StreamConfiguration.Builder merged;
    private final List<String> ofOtherStreams;

    /**
     * @param declared the existing configuration with the declared fields
     * @param ofOtherStreams the subjects that the same release declares for them
     */
    StreamUpdate(StreamInfo existing, StreamConfiguration declared, List<String> ofOtherStreams) {
        this.ofOtherStreams = ofOtherStreams;
        this.existing = existing;
        this.present = existing.getConfiguration();
        this.declared = declared;
        this.merged = StreamConfiguration.builder(declared);
    }

    StreamConfiguration merged() {
        merged.subjects(united(present.getSubjects(), declared.getSubjects()));
        merged.replicas(Math.max(present.getReplicas(), declared.getReplicas()));
        keepSubjectsOfPartitions();
        keepSources();
        keepSizes();
        keepTimes();
        keepPolicies();
        return merged.build();
    }

    /** A server allows no overlap, so a subject goes if it has moved to another stream, or a new wildcard matches a part of it. */
    private List<String> united(List<String> before, List<String> after) {
        SubjectFilters kept = new SubjectFilters(before).without(ofOtherStreams);
        SubjectFilters own = new SubjectFilters(after);
        return kept.without(own.outside(kept)).and(own).subjects();
    }

    /** A partition has the subjects of its stream in its metadata. */
    private void keepSubjectsOfPartitions() {
        Partitioning before = Partitioning.in(present);
        Partitioning after = Partitioning.in(declared);
        if (before == null
                || after == null
                || !after.agreesWith(before)
                || SubjectFilters.of(after.filters()).covers(SubjectFilters.of(before.filters()))) {
            return;
        }
        Partitioning both =
                new Partitioning(after.stream(), after.count(), after.keyName(), templatesOf(before, after));
        merged.metadata(both.declare(declared).getMetadata());
        if (isSame(declared.getRepublish(), after.republish())) {
            merged.republish(both.republish() == null ? present.getRepublish() : both.republish());
        }
    }

    private List<String> templatesOf(Partitioning before, Partitioning after) {
        return united(before.filters(), after.filters()).stream()
                .map(filter -> after.filters().contains(filter)
                        ? templateOf(filter, after)
                        : templateOf(filter, before).replace("{" + before.keyName() + "}", "{" + after.keyName() + "}"))
                .toList();
    }

    private static String templateOf(String filter, Partitioning stream) {
        return stream.templates().get(stream.filters().indexOf(filter));
    }

    private static boolean isSame(@Nullable JsonSerializable one, @Nullable JsonSerializable other) {
        return one == null || other == null ? one == null && other == null : DeclaredFields.areEqual(one, other);
    }

    private void keepSources() {
        List<Source> own = Objects.requireNonNullElse(declared.getSources(), List.of());
        List<Source> kept = uncovered(Objects.requireNonNullElse(present.getSources(), List.of()), own);
        merged.sources(
                Stream.concat(kept.stream(), uncovered(own, kept).stream()).toList());
    }

    private static List<Source> uncovered(List<Source> sources, List<Source> others) {
        return sources.stream()
                .filter(source -> others.stream().noneMatch(other -> covers(other, source)))
                .toList();
    }

    private static boolean covers(Source one, Source other) {
        return Objects.equals(one.getName(), other.getName())
                && isSame(one.getExternal(), other.getExternal())
                && subjectsOf(one).covers(subjectsOf(other));
    }

    private static SubjectFilters subjectsOf(Source source) {
        List<SubjectTransform> transforms = Objects.requireNonNullElse(source.getSubjectTransforms(), List.of());
        return SubjectFilters.of(Stream.concat(
                        Stream.ofNullable(source.getFilterSubject()),
                        transforms.stream().map(SubjectTransform::getSource))
                .filter(StringUtils::hasLength)
                .toList());
    }

    private void keepSizes() {
        StreamState state = existing.getStreamState();
        long mostOfOneSubject = state.getMsgCount() - state.getSubjectCount() + 1;
        merged.maxMessages(limit(StreamConfiguration::getMaxMsgs, state.getMsgCount()))
                .maxBytes(limit(StreamConfiguration::getMaxBytes, state.getByteCount()))
                .maxMessagesPerSubject(limit(StreamConfiguration::getMaxMsgsPerSubject, mostOfOneSubject))
                .maximumMessageSize((int) limit(StreamConfiguration::getMaximumMessageSize, 0));
    }

    private void keepTimes() {
        Duration maxAge = Duration.ofNanos(
                limit(stream -> stream.getMaxAge().toNanos(), ageOfOldest().toNanos()));
        merged.maxAge(maxAge);
        if (isLowered(present.getDuplicateWindow(), declared.getDuplicateWindow())
                && !isLowered(present.getDuplicateWindow(), maxAge)) {
            merged.duplicateWindow(present.getDuplicateWindow());
        }
    }

    private Duration ageOfOldest() {
        StreamState state = existing.getStreamState();
        ZonedDateTime now =
                Objects.requireNonNullElseGet(existing.getTimestamp(), () -> ZonedDateTime.now(ZoneOffset.UTC));
        return state.getMsgCount() == 0 || state.getFirstTime() == null
                ? Duration.ZERO
                : Duration.between(state.getFirstTime(), now);
    }

    /** A limit is never lowered, and a first one is set only if the stream is within it. */
    private long limit(ToLongFunction<StreamConfiguration> field, long used) {
        long before = field.applyAsLong(present);
        long after = field.applyAsLong(declared);
        return isLowered(before > 0 ? before : used, after) ? before : after;
    }

    private void keepPolicies() {
        if (present.getRetentionPolicy() == RetentionPolicy.Limits
                && declared.getRetentionPolicy() == RetentionPolicy.Interest) {
            merged.retentionPolicy(RetentionPolicy.Limits);
        }
        if (present.getDiscardPolicy() == DiscardPolicy.New) {
            merged.discardPolicy(DiscardPolicy.New);
        }
    }

    /** A value that is not positive is no limit. */
    static boolean isLowered(long before, long after) {
        return after > 0 && after < before;
    }

    static boolean isLowered(@Nullable Duration before, @Nullable Duration after) {
        return before != null && after != null && isLowered(before.toNanos(), after.toNanos());
    }
}
