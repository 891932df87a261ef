package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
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
 * @param numMissed how many messages it was due since its creation, and will never acknowledge
 * @param missed the same by cause
 * @param inForce the extensions that have an effect
 */
public record ConsumerInfo(
        @JsonName("stream_name") String stream,
        String name,
        Instant created,
        @OmitEmpty @Nullable ConsumerConfig config,
        SequenceInfo delivered,
        SequenceInfo ackFloor,
        long numAckPending,
        long numRedelivered,
        long numWaiting,
        @Unsigned long numPending,
        @OmitEmpty @Nullable ClusterInfo cluster,
        @OmitEmpty boolean pushBound,
        @OmitEmpty boolean paused,
        @OmitEmpty long pauseRemainingNanos,
        @JsonName("ts") Instant time,
        @OmitEmpty List<PriorityGroupState> priorityGroups,
        @OmitEmpty long numDeferred,
        @OmitEmpty long numDeadLettersHeld,
        @OmitEmpty long numExhausted,
        @OmitEmpty String deadLetterError,
        @OmitEmpty long numDropped,
        @OmitEmpty long numMissed,
        @OmitEmpty List<MissedMessages> missed,
        @OmitEmpty Map<String, String> inForce) {

    public ConsumerInfo {
        priorityGroups = List.copyOf(priorityGroups);
        missed = List.copyOf(missed);
        inForce = Collections.unmodifiableMap(new TreeMap<>(inForce));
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
                numDropped,
                numMissed,
                missed,
                Map.of());
    }
}
