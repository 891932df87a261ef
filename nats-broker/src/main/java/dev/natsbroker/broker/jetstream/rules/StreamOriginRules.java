package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;
import static dev.natsbroker.broker.jetstream.rules.Rejections.repairs;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConsumerSource;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.subject.SubjectSet;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Validates the mirror and the sources of a stream. */
final class StreamOriginRules {
    private StreamOriginRules() {}

    static StreamConfig checked(StreamConfig config, boolean isPedantic, StreamLookup streams) {
        StreamConfig result = config;
        StreamSource mirror = config.mirror();
        if (mirror != null) {
            checkMirrorFeatures(config);
            checkMirror(config, mirror);
            result = withOrigin(config, mirror, isPedantic, streams);
        }
        checkSources(result, streams);
        ExternalRules.check(result, streams);
        OriginCycles.reject(result, streams);
        checkFilters(result);
        return result;
    }

    private static void checkMirrorFeatures(StreamConfig config) {
        rejectIf(config.firstSeq() != 0, JetStreamError.MIRROR_WITH_FIRST_SEQ);
        rejectIf(!config.subjects().isEmpty(), JetStreamError.MIRROR_WITH_SUBJECTS);
        rejectIf(!config.sources().isEmpty(), JetStreamError.MIRROR_WITH_SOURCES);
        rejectIf(config.allowMsgCounter(), JetStreamError.MIRROR_WITH_COUNTERS);
        rejectIf(config.allowAtomic(), JetStreamError.MIRROR_WITH_ATOMIC_PUBLISH);
        rejectIf(config.allowBatched(), JetStreamError.MIRROR_WITH_BATCH_PUBLISH);
        rejectIf(config.allowMsgSchedules(), JetStreamError.MIRROR_WITH_MSG_SCHEDULES);
    }

    private static void checkMirror(StreamConfig config, StreamSource mirror) {
        checkConsumer(mirror, JetStreamError.MIRROR_DURABLE_CONSUMER_INVALID);
        // The name becomes a part of the subject of the request for a consumer.
        rejectIf(Subjects.hasWhitespace(mirror.name()), JetStreamError.MIRROR_INVALID_STREAM_NAME);
        rejectIf(hasBothKindsOfFilters(mirror), JetStreamError.MIRROR_MULTIPLE_FILTERS_NOT_ALLOWED);
        rejectIf(config.subjectDeleteMarkerTtlNanos() > 0, "subject delete markers forbidden on mirrors");
        List<SubjectTransformConfig> transforms = mirror.subjectTransforms();
        int overlapping = sourcesOf(transforms).firstOverlapping();
        for (int i = 0; i < transforms.size(); i++) {
            StreamTransformRules.check(
                    transforms.get(i),
                    JetStreamError.MIRROR_INVALID_SUBJECT_FILTER,
                    JetStreamError.MIRROR_INVALID_TRANSFORM_DESTINATION);
            rejectIf(i == overlapping, JetStreamError.MIRROR_OVERLAPPING_SUBJECT_FILTERS);
        }
    }

    /** Applies the checks that depend on the origin, which need not exist. */
    private static StreamConfig withOrigin(
            StreamConfig config, StreamSource mirror, boolean isPedantic, StreamLookup streams) {
        if (mirror.external() != null) {
            return config;
        }
        rejectIf(!Names.isValid(mirror.name()), JetStreamError.MIRROR_INVALID_STREAM_NAME);
        StreamConfig origin = streams.find(mirror.name());
        if (origin == null) {
            return config;
        }
        rejectIf(isTooSmallFor(origin, config), JetStreamError.MIRROR_MAX_MESSAGE_SIZE_TOO_BIG);
        if (config.mirrorDirect() != origin.allowDirect()) {
            repairs(isPedantic, "origin stream has direct get set, mirror has it disabled");
        }
        return config.toBuilder().mirrorDirect(origin.allowDirect()).build();
    }

    private static boolean isTooSmallFor(@Nullable StreamConfig origin, StreamConfig config) {
        return origin != null
                && config.maxMsgSize() > 0
                && origin.maxMsgSize() > 0
                && config.maxMsgSize() < origin.maxMsgSize();
    }

    private static void checkSources(StreamConfig config, StreamLookup streams) {
        rejectIf(!config.sources().isEmpty() && config.allowMsgSchedules(), JetStreamError.SOURCE_WITH_MSG_SCHEDULES);
        Set<String> sources = new HashSet<>();
        Set<String> consumers = new HashSet<>();
        for (StreamSource source : config.sources()) {
            rejectIf(!Names.isValid(source.name()), JetStreamError.SOURCE_INVALID_STREAM_NAME);
            rejectIf(!sources.add(source.indexName()), JetStreamError.SOURCE_DUPLICATE_DETECTED);
            checkSourceFilters(source);
            checkConsumer(source, JetStreamError.SOURCE_DURABLE_CONSUMER_INVALID);
            rejectIf(
                    source.consumer() != null && !consumers.add(source.consumerIndexName()),
                    JetStreamError.SOURCE_DURABLE_CONSUMER_DUPLICATE_DETECTED);
            rejectIf(
                    source.external() == null && isTooSmallFor(streams.find(source.name()), config),
                    JetStreamError.SOURCE_MAX_MESSAGE_SIZE_TOO_BIG);
        }
    }

    private static void checkSourceFilters(StreamSource source) {
        rejectIf(hasBothKindsOfFilters(source), JetStreamError.SOURCE_MULTIPLE_FILTERS_NOT_ALLOWED);
        if (hasInvalidFilter(source)) {
            throw JetStreamError.SOURCE_INVALID_SUBJECT_FILTER.toException("invalid subject " + source.filterSubject());
        }
        List<SubjectTransformConfig> transforms = source.subjectTransforms();
        for (SubjectTransformConfig transform : transforms) {
            StreamTransformRules.check(
                    transform,
                    JetStreamError.SOURCE_INVALID_SUBJECT_FILTER,
                    JetStreamError.SOURCE_INVALID_TRANSFORM_DESTINATION);
        }
        rejectIf(sourcesOf(transforms).firstCovered() >= 0, JetStreamError.SOURCE_OVERLAPPING_SUBJECT_FILTERS);
    }

    private static SubjectSet sourcesOf(List<SubjectTransformConfig> transforms) {
        return SubjectSet.of(
                transforms.stream().map(SubjectTransformConfig::source).toList());
    }

    private static boolean hasBothKindsOfFilters(StreamSource source) {
        return !source.filterSubject().isEmpty() && !source.subjectTransforms().isEmpty();
    }

    /** An existing consumer defines its own start position and filters. */
    private static void checkConsumer(StreamSource source, JetStreamError rejection) {
        StreamConsumerSource consumer = source.consumer();
        if (consumer != null) {
            boolean isRight = Names.isValid(consumer.name())
                    && Subjects.isValid(consumer.deliverSubject())
                    && Subjects.isLiteral(consumer.deliverSubject())
                    && source.optStartSeq() == 0
                    && source.optStartTime() == null
                    && source.filterSubject().isEmpty();
            rejectIf(!isRight, rejection);
        }
    }

    /** Checks a mirror's filter without transforms, for which nats-server responds with error 10049. */
    private static void checkFilters(StreamConfig config) {
        StreamSource mirror = config.mirror();
        if (mirror != null && hasInvalidFilter(mirror)) {
            throw JetStreamError.STREAM_CREATE.toException(
                    "subject filter '" + mirror.filterSubject() + "' for the mirror invalid subject");
        }
    }

    private static boolean hasInvalidFilter(StreamSource source) {
        return !source.filterSubject().isEmpty() && !Subjects.isValid(source.filterSubject());
    }

    /** All origins of a configuration, in the order of the checks. */
    static List<StreamSource> originsOf(StreamConfig config) {
        List<StreamSource> origins = new ArrayList<>();
        StreamSource mirror = config.mirror();
        if (mirror != null) {
            origins.add(mirror);
        }
        origins.addAll(config.sources());
        return origins;
    }
}
