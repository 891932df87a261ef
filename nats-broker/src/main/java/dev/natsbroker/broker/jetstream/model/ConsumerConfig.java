package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a consumer. Durations are nanoseconds. Immutable.
 *
 * @see <a href="https://docs.nats.io/nats-concepts/jetstream/consumers">Consumers</a>
 * @param durableName the name of a durable
 * @param name the name; empty for a legacy ephemeral
 * @param description free text
 * @param deliverPolicy where delivery starts
 * @param optStartSeq first sequence for by_start_sequence, unsigned
 * @param optStartTime first time for by_start_time
 * @param ackPolicy how messages are acknowledged
 * @param ackWaitNanos how long it waits for an acknowledgement
 * @param maxDeliver maximum deliveries of a message, -1 for no limit
 * @param backoffNanos ack wait by delivery count; the last one repeats
 * @param filterSubject the only filter
 * @param filterSubjects the filters, when they were given as a list
 * @param replayPolicy how fast stored messages are delivered
 * @param rateLimitBps bits per second, 0 for no limit
 * @param sampleFrequency percentage of acknowledgements that are sampled
 * @param maxWaiting maximum waiting pull requests
 * @param maxAckPending maximum unacknowledged messages, -1 for no limit
 * @param flowControl whether a push subscriber paces the delivery
 * @param headersOnly whether payloads are omitted
 * @param maxRequestBatch maximum messages of a pull request, 0 for no limit
 * @param maxRequestExpiresNanos maximum expiry of a pull request, 0 for no limit
 * @param maxRequestMaxBytes maximum bytes of a pull request, 0 for no limit
 * @param deliverSubject where a push consumer delivers; empty for pull
 * @param deliverGroup queue group of a push consumer
 * @param idleHeartbeatNanos interval of heartbeats, 0 for none
 * @param inactiveThresholdNanos how long it may be inactive, 0 for no limit
 * @param numReplicas number of replicas, 0 for that of the stream
 * @param memoryStorage whether its state is kept in memory only
 * @param direct whether a mirror or source uses it, hidden from clients
 * @param sourcing whether a mirror or source uses it
 * @param metadata user metadata, and {@code _nats.*}
 * @param pauseUntil the end of its pause
 * @param priorityGroups groups of pull requests; only the first is used
 * @param priorityPolicy how a group is served
 * @param priorityTimeoutNanos how long a pinned client stays pinned without a request
 * @param maxAckPendingPerSubject limits of unacknowledged messages by key
 */
public record ConsumerConfig(
        @OmitEmpty String durableName,
        @OmitEmpty String name,
        @OmitEmpty String description,
        DeliverPolicy deliverPolicy,
        @OmitEmpty @Unsigned long optStartSeq,
        @OmitEmpty @Nullable Instant optStartTime,
        AckPolicy ackPolicy,
        @OmitEmpty long ackWaitNanos,
        @OmitEmpty long maxDeliver,
        @OmitEmpty List<Long> backoffNanos,
        @OmitEmpty String filterSubject,
        @OmitEmpty List<String> filterSubjects,
        ReplayPolicy replayPolicy,
        @OmitEmpty @Unsigned long rateLimitBps,
        @JsonName("sample_freq") @OmitEmpty String sampleFrequency,
        @OmitEmpty long maxWaiting,
        @OmitEmpty long maxAckPending,
        @OmitEmpty boolean flowControl,
        @OmitEmpty boolean headersOnly,
        @JsonName("max_batch") @OmitEmpty long maxRequestBatch,
        @JsonName("max_expires") @OmitEmpty long maxRequestExpiresNanos,
        @JsonName("max_bytes") @OmitEmpty long maxRequestMaxBytes,
        @OmitEmpty String deliverSubject,
        @OmitEmpty String deliverGroup,
        @OmitEmpty long idleHeartbeatNanos,
        @OmitEmpty long inactiveThresholdNanos,
        int numReplicas,
        @JsonName("mem_storage") @OmitEmpty boolean memoryStorage,
        @OmitEmpty boolean direct,
        @OmitEmpty boolean sourcing,
        @OmitEmpty Map<String, String> metadata,
        @OmitEmpty @Nullable Instant pauseUntil,
        @OmitEmpty List<String> priorityGroups,
        @OmitEmpty PriorityPolicy priorityPolicy,
        @OmitEmpty long priorityTimeoutNanos,
        @OmitEmpty List<SubjectLimit> maxAckPendingPerSubject) {
    public ConsumerConfig {
        backoffNanos = List.copyOf(backoffNanos);
        filterSubjects = List.copyOf(filterSubjects);
        // Most consumers have only the API level, which needs no tree.
        metadata =
                metadata.size() < 2 ? Map.copyOf(metadata) : Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
        priorityGroups = List.copyOf(priorityGroups);
        maxAckPendingPerSubject = List.copyOf(maxAckPendingPerSubject);
    }

    /** A builder with Go's zero values. */
    public static ConsumerConfigBuilder builder() {
        return new ConsumerConfigBuilder();
    }

    /** A builder initialized with this configuration. */
    public ConsumerConfigBuilder toBuilder() {
        return new ConsumerConfigBuilder(this);
    }

    public boolean isDurable() {
        return !durableName.isEmpty();
    }

    /**
     * The number of replicas that determines its tier. If none is set, an ephemeral consumer has one, unless the stream's retention depends on
     * its acks.
     */
    public int replicasIn(StreamConfig stream) {
        if (numReplicas > 0) {
            return Math.min(numReplicas, stream.numReplicas());
        }
        return !isDurable() && stream.retention() == RetentionPolicy.LIMITS ? 1 : stream.numReplicas();
    }

    /** Whether it is a push consumer, which delivers to a subject instead of serving pull requests. */
    public boolean isPush() {
        return !deliverSubject.isEmpty();
    }

    /** All filters, however they were given; none means everything. */
    public List<String> filters() {
        return filterSubject.isEmpty() ? filterSubjects : List.of(filterSubject);
    }

    /**
     * Reads a configuration; unknown fields are skipped.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException when it is not the JSON of a configuration
     */
    public static ConsumerConfig fromJson(byte[] json) {
        return GoJson.read(json, ConsumerConfig.class);
    }
}
