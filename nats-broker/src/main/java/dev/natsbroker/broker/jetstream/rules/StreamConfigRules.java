package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;
import static dev.natsbroker.broker.jetstream.rules.Rejections.repairs;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.runtime.Durations;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Validates stream configurations, with nats-server's error messages and order of checks, and applies the defaults. Pure functions: they
 * return the effective configuration or throw {@link JetStreamException}.
 */
public final class StreamConfigRules {
    /** The maximum number of replicas of a stream. */
    public static final int REPLICAS_MAX = 5;

    static final long LEAST_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long DUPLICATE_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long UNLIMITED = -1;

    private StreamConfigRules() {}

    /**
     * Validates a create request before anything is looked up.
     *
     * @param nameInSubject the stream's token in the subject of the request
     */
    public static void checkCreateRequest(StreamConfig request, String nameInSubject) {
        rejectIf(!request.name().equals(nameInSubject), JetStreamError.STREAM_MISMATCH);
        rejectIf(Names.hasPathSeparator(request.name()), JetStreamError.STREAM_NAME_CONTAINS_PATH_SEPARATORS);
        rejectIf(request.sealed(), "stream configuration for create can not be sealed");
        rejectIf(
                request.mirror() == null && request.mirrorDirect(), "stream has no mirror but does have mirror direct");
    }

    /**
     * The configuration of a new stream: checked, with its defaults and the API level that it needs.
     *
     * @param isPedantic whether to reject values that would otherwise be corrected
     */
    public static StreamConfig forCreate(
            StreamConfig request, boolean isPedantic, StreamLookup streams, ServerLimits limits) {
        StreamConfig config = checked(request, isPedantic, streams, limits);
        rejectIf(config.numReplicas() > 1 && !limits.isClustered(), JetStreamError.STREAM_REPLICAS_NOT_SUPPORTED);
        return ApiLevel.stored(config);
    }

    /**
     * Rejects subjects that another stream captures (10065). nats-server checks this only after looking for a stream of the same name.
     *
     * @param others all other streams of the account
     */
    public static void checkAgainstOthers(StreamConfig config, Collection<StreamConfig> others) {
        rejectIf(
                others.stream().anyMatch(other -> StreamSubjectRules.collide(config.subjects(), other.subjects())),
                JetStreamError.STREAM_SUBJECT_OVERLAP);
    }

    /** Whether a create request for an existing stream, prepared by {@link #forCreate}, matches its configuration. */
    public static boolean isSame(StreamConfig requested, StreamConfig existing) {
        return withoutLevels(requested).equals(withoutLevels(existing));
    }

    private static StreamConfig withoutLevels(StreamConfig config) {
        return config.toBuilder()
                .metadata(ApiLevel.withoutLevels(config.metadata()))
                .build();
    }

    /** All rules that creating and updating have in common. */
    static StreamConfig checked(StreamConfig request, boolean isPedantic, StreamLookup streams, ServerLimits limits) {
        checkTexts(request);
        StreamConfig config = withNumbers(request, isPedantic);
        config = withDuplicateWindow(config, isPedantic, limits);
        config = StreamFeatureRules.checked(config, isPedantic);
        config = StreamOriginRules.checked(config, isPedantic, streams);
        config = StreamSubjectRules.checked(config);
        checkBytes(config, limits);
        rejectIf(
                limits.accountMaxConsumers() > 0 && config.maxConsumers() > limits.accountMaxConsumers(),
                JetStreamError.MAXIMUM_CONSUMERS_LIMIT);
        config = StreamTransformRules.checked(config, isPedantic);
        config = MigrationRules.checked(config);
        return withoutEmptyPlacement(config);
    }

    private static void checkTexts(StreamConfig config) {
        rejectIf(!Names.isValid(config.name()), "stream name is required and can not contain '.', '*', '>', '\\', '/'");
        rejectIf(Names.isTooLong(config.name()), "stream name is too long, maximum allowed is " + Names.LENGTH_MAX);
        rejectIf(
                Names.lengthOf(config.description()) > Rejections.DESCRIPTION_LENGTH_MAX,
                "stream description is too long, maximum allowed is " + Rejections.DESCRIPTION_LENGTH_MAX);
        rejectIf(
                Rejections.lengthOf(config.metadata()) > Rejections.METADATA_LENGTH_MAX,
                "stream metadata exceeds maximum size of " + Rejections.METADATA_LENGTH_MAX + " bytes");
    }

    private static StreamConfig withNumbers(StreamConfig config, boolean isPedantic) {
        rejectIf(config.numReplicas() > REPLICAS_MAX, "maximum replicas is " + REPLICAS_MAX);
        rejectIf(config.numReplicas() < 0, JetStreamError.REPLICAS_COUNT_CANNOT_BE_NEGATIVE);
        StreamConfig result = config.toBuilder()
                .numReplicas(Math.max(1, config.numReplicas()))
                .maxMsgs(limit(config.maxMsgs(), "max_msgs", isPedantic))
                .maxMsgsPerSubject(limit(config.maxMsgsPerSubject(), "max_msgs_per_subject", isPedantic))
                .maxBytes(limit(config.maxBytes(), "max_bytes", isPedantic))
                .maxMsgSize((int) limit(config.maxMsgSize(), "max_msg_size", isPedantic))
                .maxConsumers(limit(config.maxConsumers(), "max_consumers", isPedantic))
                .build();
        rejectIf(config.maxAgeNanos() < 0, "max age can not be negative");
        rejectIf(config.maxAgeNanos() != 0 && config.maxAgeNanos() < LEAST_AGE_NANOS, "max age needs to be >= 100ms");
        return result;
    }

    private static long limit(long value, String name, boolean isPedantic) {
        if (value < UNLIMITED) {
            repairs(isPedantic, name + " must be set to -1");
        }
        return value == 0 || value < UNLIMITED ? UNLIMITED : value;
    }

    private static StreamConfig withDuplicateWindow(StreamConfig config, boolean isPedantic, ServerLimits limits) {
        boolean copies = config.mirror() != null || !config.sources().isEmpty();
        long window = config.duplicateWindowNanos() == 0 && !copies
                ? defaultDuplicateWindow(config, isPedantic, limits)
                : config.duplicateWindowNanos();
        long windowMax = limits.duplicateWindowNanosMax();
        rejectIf(window < 0, "duplicates window can not be negative");
        rejectIf(
                config.maxAgeNanos() != 0 && window > config.maxAgeNanos(),
                "duplicates window can not be larger then max age");
        rejectIf(
                windowMax > 0 && window > windowMax,
                "duplicates window can not be larger then server limit of " + Durations.text(windowMax));
        rejectIf(window > 0 && window < LEAST_AGE_NANOS, "duplicates window needs to be >= 100ms");
        return config.toBuilder().duplicateWindowNanos(window).build();
    }

    private static long defaultDuplicateWindow(StreamConfig config, boolean isPedantic, ServerLimits limits) {
        long window = DUPLICATE_WINDOW_NANOS;
        if (limits.duplicateWindowNanosMax() > 0 && window > limits.duplicateWindowNanosMax()) {
            repairs(isPedantic, "duplicate window limits are higher than current limits");
            window = limits.duplicateWindowNanosMax();
        }
        if (config.maxAgeNanos() != 0 && config.maxAgeNanos() < window) {
            repairs(isPedantic, "duplicate window cannot be bigger than max age");
            window = config.maxAgeNanos();
        }
        return window;
    }

    private static void checkBytes(StreamConfig config, ServerLimits limits) {
        rejectIf(limits.isMaxBytesRequired() && config.maxBytes() <= 0, JetStreamError.STREAM_MAX_BYTES_REQUIRED);
        long bytesMax = limits.streamBytesMax(config.storage());
        rejectIf(bytesMax > 0 && config.maxBytes() > bytesMax, JetStreamError.STREAM_MAX_STREAM_BYTES_EXCEEDED);
    }

    private static StreamConfig withoutEmptyPlacement(StreamConfig config) {
        Placement placement = config.placement();
        if (placement == null) {
            return config;
        }
        rejectIf(!placement.preferred().isEmpty(), "preferred server not permitted in placement");
        boolean isEmpty = placement.cluster().isEmpty() && placement.tags().isEmpty();
        return isEmpty ? config.toBuilder().placement(null).build() : config;
    }
}
