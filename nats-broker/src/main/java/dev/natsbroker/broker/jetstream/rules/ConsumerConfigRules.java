package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConsumerLimits;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.subject.SubjectSet;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Validates consumer configurations, with nats-server's error messages and order of checks. Pure functions: they return the effective
 * configuration or throw {@link JetStreamException}.
 */
public final class ConsumerConfigRules {
    static final long FLOW_CONTROL_HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FLOW_CONTROL_HEARTBEAT_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String NAME_RULE = " can not contain '.', '*', '>', '\\', '/'";
    private static final long LEAST_HEARTBEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LEAST_EXPIRES_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private ConsumerConfigRules() {}

    /**
     * The configuration of a new consumer, or of an existing one after an update: checked, with its defaults and the API level that it needs.
     * {@link WorkQueueRules} and {@link ConsumerUpdateRules} come after this.
     *
     * @param isPedantic whether to reject values that would otherwise be corrected
     */
    public static ConsumerConfig forCreate(
            ConsumerConfig request, StreamConfig stream, boolean isPedantic, ServerLimits limits) {
        return forCreate(request, stream, isPedantic, limits, coveredFilter(request));
    }

    /** The index of the first filter that another one covers, or -1. With many filters this takes some milliseconds. */
    public static int coveredFilter(ConsumerConfig request) {
        List<String> filters = request.filters();
        return filters.size() < 2 ? -1 : SubjectSet.of(filters).firstCovered();
    }

    /** Validates a configuration whose {@link #coveredFilter} is already known. */
    public static ConsumerConfig forCreate(
            ConsumerConfig request, StreamConfig stream, boolean isPedantic, ServerLimits limits, int coveredFilter) {
        ConsumerConfig config = ConsumerDefaults.applied(request, stream, isPedantic, limits);
        checkName(config.name(), "consumer name" + NAME_RULE);
        checkName(config.durableName(), "consumer durable name" + NAME_RULE);
        checkReplicas(config, stream);
        checkWaits(config);
        checkAckByFlowControl(config);
        checkBackoffLength(config);
        if (Names.lengthOf(config.description()) > Rejections.DESCRIPTION_LENGTH_MAX) {
            throw JetStreamError.CONSUMER_DESCRIPTION_TOO_LONG.toException(Rejections.DESCRIPTION_LENGTH_MAX);
        }
        if (config.isPush()) {
            checkPush(config, stream);
        } else {
            checkPull(config, stream, limits);
        }
        checkLimits(config, stream, limits);
        rejectIf(config.direct() && !config.isPush(), JetStreamError.CONSUMER_DIRECT_REQUIRES_PUSH);
        rejectIf(config.direct() && config.isDurable(), JetStreamError.CONSUMER_DIRECT_REQUIRES_EPHEMERAL);
        ConsumerStartRules.check(config, coveredFilter);
        checkRest(config);
        for (long pendingMax : limitsOfPending(stream, limits)) {
            config = ParallelKeys.within(pendingMax, config);
        }
        return ApiLevel.stored(config);
    }

    private static List<Long> limitsOfPending(StreamConfig stream, ServerLimits limits) {
        return List.of(
                limits.maxAckPending(),
                limits.accountMaxAckPending(),
                stream.consumerLimits().maxAckPending());
    }

    /** Whether a create request, prepared by {@link #forCreate}, matches the existing consumer. */
    public static boolean isSame(ConsumerConfig requested, ConsumerConfig existing) {
        return withoutLevels(requested).equals(withoutLevels(existing));
    }

    private static ConsumerConfig withoutLevels(ConsumerConfig config) {
        return config.toBuilder()
                .metadata(ApiLevel.withoutLevels(config.metadata()))
                .build();
    }

    private static void checkName(String name, String otherwise) {
        rejectIf(!name.isEmpty() && !Names.isValid(name), otherwise);
    }

    private static void checkReplicas(ConsumerConfig config, StreamConfig stream) {
        int replicas = config.numReplicas();
        rejectIf(replicas > stream.numReplicas(), JetStreamError.CONSUMER_REPLICAS_EXCEEDS_STREAM);
        rejectIf(replicas < 0, JetStreamError.REPLICAS_COUNT_CANNOT_BE_NEGATIVE);
        rejectIf(
                stream.retention() != RetentionPolicy.LIMITS && replicas != 0 && replicas != stream.numReplicas(),
                JetStreamError.CONSUMER_REPLICAS_SHOULD_MATCH_STREAM);
    }

    private static void checkWaits(ConsumerConfig config) {
        for (long wait : config.backoffNanos()) {
            rejectIf(wait < 0, JetStreamError.CONSUMER_BACK_OFF_NEGATIVE);
        }
        rejectIf(config.ackWaitNanos() < 0, JetStreamError.CONSUMER_ACK_WAIT_NEGATIVE);
    }

    private static void checkAckByFlowControl(ConsumerConfig config) {
        if (config.ackPolicy() != AckPolicy.FLOW_CONTROL) {
            return;
        }
        rejectIf(!config.isPush(), JetStreamError.CONSUMER_ACK_FLOW_CONTROL_REQUIRES_PUSH);
        rejectIf(!config.flowControl(), JetStreamError.CONSUMER_ACK_FLOW_CONTROL_REQUIRES_FLOW_CONTROL);
        long heartbeat = config.idleHeartbeatNanos();
        rejectIf(
                heartbeat < FLOW_CONTROL_HEARTBEAT_NANOS || heartbeat > FLOW_CONTROL_HEARTBEAT_MAX_NANOS,
                "flow control ack policy heartbeat needs to be between 1s and 1m0s, but idle_heartbeat is "
                        + Durations.text(heartbeat));
        rejectIf(config.maxAckPending() <= 0, JetStreamError.CONSUMER_ACK_FLOW_CONTROL_REQUIRES_MAX_ACK_PENDING);
        rejectIf(
                config.ackWaitNanos() != 0 || !config.backoffNanos().isEmpty(),
                JetStreamError.CONSUMER_ACK_FLOW_CONTROL_REQUIRES_NO_ACK_WAIT);
        rejectIf(config.maxDeliver() > 0, JetStreamError.CONSUMER_ACK_FLOW_CONTROL_REQUIRES_NO_MAX_DELIVER);
    }

    static void checkBackoffLength(ConsumerConfig config) {
        int length = config.backoffNanos().size();
        rejectIf(
                length > 0 && config.maxDeliver() != -1 && length > config.maxDeliver(),
                JetStreamError.CONSUMER_MAX_DELIVER_BACKOFF);
    }

    private static void checkPush(ConsumerConfig config, StreamConfig stream) {
        String subject = config.deliverSubject();
        rejectIf(
                !Subjects.isLiteral(subject) && Subjects.isValid(subject),
                JetStreamError.CONSUMER_DELIVER_TO_WILDCARDS);
        rejectIf(!Subjects.isValid(subject), JetStreamError.CONSUMER_INVALID_DELIVER_SUBJECT);
        rejectIf(
                stream.subjects().stream().anyMatch(captured -> Subjects.covers(captured, subject)),
                JetStreamError.CONSUMER_DELIVER_CYCLE);
        rejectIf(config.maxWaiting() != 0, JetStreamError.CONSUMER_PUSH_MAX_WAITING);
        rejectIf(
                config.maxAckPending() > 0 && config.ackPolicy() == AckPolicy.NONE,
                JetStreamError.CONSUMER_MAX_PENDING_ACK_POLICY_REQUIRED);
        rejectIf(
                config.idleHeartbeatNanos() > 0 && config.idleHeartbeatNanos() < LEAST_HEARTBEAT_NANOS,
                JetStreamError.CONSUMER_SMALL_HEARTBEAT);
    }

    private static void checkPull(ConsumerConfig config, StreamConfig stream, ServerLimits limits) {
        rejectIf(
                config.ackPolicy() == AckPolicy.NONE && stream.retention() == RetentionPolicy.WORK_QUEUE,
                JetStreamError.CONSUMER_PULL_REQUIRES_ACK);
        rejectIf(config.rateLimitBps() != 0, JetStreamError.CONSUMER_PULL_WITH_RATE_LIMIT);
        rejectIf(config.idleHeartbeatNanos() > 0, JetStreamError.CONSUMER_HEARTBEAT_REQUIRES_PUSH);
        rejectIf(config.flowControl(), JetStreamError.CONSUMER_FLOW_CONTROL_REQUIRES_PUSH);
        long expires = config.maxRequestExpiresNanos();
        rejectIf(expires != 0 && expires < LEAST_EXPIRES_NANOS, JetStreamError.CONSUMER_MAX_REQUEST_EXPIRES_TOO_SMALL);
        long batchMax = limits.maxRequestBatch();
        if (batchMax > 0 && config.maxRequestBatch() > batchMax) {
            throw JetStreamError.CONSUMER_MAX_REQUEST_BATCH_EXCEEDED.toException(batchMax);
        }
    }

    private static void checkLimits(ConsumerConfig config, StreamConfig stream, ServerLimits limits) {
        StreamConsumerLimits ofStream = stream.consumerLimits();
        for (long pendingMax : limitsOfPending(stream, limits)) {
            if (pendingMax > 0 && config.maxAckPending() > pendingMax) {
                throw JetStreamError.CONSUMER_MAX_PENDING_ACK_EXCESS.toException(pendingMax);
            }
        }
        long inactiveMax = ofStream.inactiveThresholdNanos();
        if (inactiveMax > 0 && config.inactiveThresholdNanos() > inactiveMax) {
            throw JetStreamError.CONSUMER_INACTIVE_THRESHOLD_EXCESS.toException(Durations.text(inactiveMax));
        }
    }

    private static void checkRest(ConsumerConfig config) {
        ConsumerSampling.check(config.sampleFrequency());
        rejectIf(
                config.flowControl() && config.idleHeartbeatNanos() == 0,
                JetStreamError.CONSUMER_FLOW_CONTROL_NEEDS_HEARTBEATS);
        boolean hasBothNames = config.isDurable() && !config.name().isEmpty();
        rejectIf(
                hasBothNames && !config.name().equals(config.durableName()),
                JetStreamError.CONSUMER_CREATE_DURABLE_AND_NAME_MISMATCH);
        if (Rejections.lengthOf(config.metadata()) > Rejections.METADATA_LENGTH_MAX) {
            throw JetStreamError.CONSUMER_METADATA_LENGTH.toException(Rejections.METADATA_LENGTH_MAX / 1024 + "KB");
        }
        PriorityRules.check(config);
        Extensions.check(config);
    }
}
