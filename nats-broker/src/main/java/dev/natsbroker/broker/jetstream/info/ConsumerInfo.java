package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.BOOL;
import static dev.natsbroker.broker.json.JsonType.DURATION;
import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.TIME;
import static dev.natsbroker.broker.json.JsonType.UINT64;
import static dev.natsbroker.broker.json.JsonType.listOf;
import static dev.natsbroker.broker.json.JsonType.pointerTo;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The configuration and state of a consumer. Immutable.
 *
 * @param stream its stream
 * @param name its name
 * @param created when it was created
 * @param config its configuration
 * @param delivered last delivery
 * @param ackFloor the sequences up to which everything is acknowledged
 * @param numAckPending the number of unacknowledged messages
 * @param numRedelivered how many of them were redelivered
 * @param numWaiting waiting pull requests
 * @param numPending messages still to deliver
 * @param cluster the leader and followers
 * @param pushBound whether the deliver subject has a subscriber
 * @param paused whether it is paused
 * @param pauseRemainingNanos the remaining pause
 * @param time when this info was collected
 * @param priorityGroups its priority groups
 * @param numDeferred how many of the messages still to deliver wait for their key, or were redriven
 * @param numDeadLettersHeld how many of the unacknowledged messages wait for their dead letter to be stored
 * @param numExhausted how many messages a consumer with dead letters or order by key has given up and left in its stream
 * @param deadLetterError why dead letters are held; empty if no attempt has failed
 * @param numDropped how many messages the limits of an MQTT session have dropped since the consumer started on its present leader
 */
public record ConsumerInfo(
        String stream,
        String name,
        Instant created,
        @Nullable ConsumerConfig config,
        SequenceInfo delivered,
        SequenceInfo ackFloor,
        long numAckPending,
        long numRedelivered,
        long numWaiting,
        long numPending,
        @Nullable ClusterInfo cluster,
        boolean pushBound,
        boolean paused,
        long pauseRemainingNanos,
        Instant time,
        List<PriorityGroupState> priorityGroups,
        long numDeferred,
        long numDeadLettersHeld,
        long numExhausted,
        String deadLetterError,
        long numDropped)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<ConsumerInfo, Void> FIELDS = JsonFields.<ConsumerInfo, Void>of()
            .field("stream_name", TEXT, ConsumerInfo::stream)
            .field("name", TEXT, ConsumerInfo::name)
            .field("created", TIME, ConsumerInfo::created)
            .optional("config", pointerTo(ConsumerConfig.jsonType()), ConsumerInfo::config)
            .field("delivered", SequenceInfo.JSON, ConsumerInfo::delivered)
            .field("ack_floor", SequenceInfo.JSON, ConsumerInfo::ackFloor)
            .field("num_ack_pending", INT, ConsumerInfo::numAckPending)
            .field("num_redelivered", INT, ConsumerInfo::numRedelivered)
            .field("num_waiting", INT, ConsumerInfo::numWaiting)
            .field("num_pending", UINT64, ConsumerInfo::numPending)
            .optional("cluster", pointerTo(ClusterInfo.JSON), ConsumerInfo::cluster)
            .optional("push_bound", BOOL, ConsumerInfo::pushBound)
            .optional("paused", BOOL, ConsumerInfo::paused)
            .optional("pause_remaining", DURATION, ConsumerInfo::pauseRemainingNanos)
            .field("ts", TIME, ConsumerInfo::time)
            .optional("priority_groups", listOf(PriorityGroupState.JSON), ConsumerInfo::priorityGroups)
            .optional("num_deferred", INT, ConsumerInfo::numDeferred)
            .optional("num_dead_letters_held", INT, ConsumerInfo::numDeadLettersHeld)
            .optional("num_exhausted", INT, ConsumerInfo::numExhausted)
            .optional("dead_letter_error", TEXT, ConsumerInfo::deadLetterError)
            .optional("num_dropped", INT, ConsumerInfo::numDropped)
            .build();

    static final JsonType<ConsumerInfo> JSON = JsonType.object(FIELDS);

    public ConsumerInfo {
        priorityGroups = List.copyOf(priorityGroups);
    }

    /** Returns a copy without the configuration. */
    public ConsumerInfo withoutConfig() {
        return new ConsumerInfo(
                stream,
                name,
                created,
                null,
                delivered,
                ackFloor,
                numAckPending,
                numRedelivered,
                numWaiting,
                numPending,
                cluster,
                pushBound,
                paused,
                pauseRemainingNanos,
                time,
                priorityGroups,
                numDeferred,
                numDeadLettersHeld,
                numExhausted,
                deadLetterError,
                numDropped);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
