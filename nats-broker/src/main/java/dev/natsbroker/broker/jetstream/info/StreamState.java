package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a stream. Sequences are unsigned. Immutable.
 *
 * @param messages the number of messages
 * @param bytes their size, as the storage type accounts it
 * @param firstSeq first sequence; last + 1 when nothing is left, 0 when there was nothing yet
 * @param firstTime its time, {@link GoTime#ZERO} without a message
 * @param lastSeq last sequence, 0 when there was nothing yet
 * @param lastTime its time, {@link GoTime#ZERO} when there was nothing yet
 * @param numSubjects the number of distinct subjects
 * @param subjects messages by subject, if requested
 * @param numDeleted the number of deleted sequences between first and last
 * @param deleted those sequences, if requested
 * @param lost what could not be recovered
 * @param consumers the number of consumers
 */
public record StreamState(
        @Unsigned long messages,
        @Unsigned long bytes,
        @Unsigned long firstSeq,
        @JsonName("first_ts") Instant firstTime,
        @Unsigned long lastSeq,
        @JsonName("last_ts") Instant lastTime,
        @OmitEmpty long numSubjects,
        @OmitEmpty @Unsigned Map<String, Long> subjects,
        @OmitEmpty long numDeleted,
        @OmitEmpty @Unsigned List<Long> deleted,
        @OmitEmpty @Nullable LostData lost,
        @JsonName("consumer_count") long consumers) {
    /** The state of a stream that never held a message. */
    public static final StreamState EMPTY =
            new StreamState(0, 0, 0, GoTime.ZERO, 0, GoTime.ZERO, 0, Map.of(), 0, List.of(), null, 0);

    public StreamState {
        subjects = Map.copyOf(subjects);
        deleted = List.copyOf(deleted);
    }

    /**
     * Parses a state.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is not a stream state
     */
    public static StreamState read(byte[] json) {
        return GoJson.read(json, StreamState.class);
    }

    /** Returns a copy with another number of consumers. */
    public StreamState withConsumers(int count) {
        return new StreamState(
                messages,
                bytes,
                firstSeq,
                firstTime,
                lastSeq,
                lastTime,
                numSubjects,
                subjects,
                numDeleted,
                deleted,
                lost,
                count);
    }
}
