package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.TIME;
import static dev.natsbroker.broker.json.JsonType.UINT64;
import static dev.natsbroker.broker.json.JsonType.listOf;
import static dev.natsbroker.broker.json.JsonType.mapOf;
import static dev.natsbroker.broker.json.JsonType.pointerTo;

import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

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
        long messages,
        long bytes,
        long firstSeq,
        Instant firstTime,
        long lastSeq,
        Instant lastTime,
        long numSubjects,
        Map<String, Long> subjects,
        long numDeleted,
        List<Long> deleted,
        @Nullable LostData lost,
        long consumers)
        implements JsonWritable {
    /** The state of a stream that never held a message. */
    public static final StreamState EMPTY = new StreamStateBuilder().build();

    static final JsonFields<StreamState, StreamStateBuilder> FIELDS = JsonFields.<StreamState, StreamStateBuilder>of()
            .field("messages", UINT64, StreamState::messages, StreamStateBuilder::messages)
            .field("bytes", UINT64, StreamState::bytes, StreamStateBuilder::bytes)
            .field("first_seq", UINT64, StreamState::firstSeq, StreamStateBuilder::firstSeq)
            .field("first_ts", TIME, StreamState::firstTime, StreamStateBuilder::firstTime)
            .field("last_seq", UINT64, StreamState::lastSeq, StreamStateBuilder::lastSeq)
            .field("last_ts", TIME, StreamState::lastTime, StreamStateBuilder::lastTime)
            .optional("num_subjects", INT, StreamState::numSubjects, StreamStateBuilder::numSubjects)
            .optional("subjects", mapOf(UINT64), StreamState::subjects, StreamStateBuilder::subjects)
            .optional("num_deleted", INT, StreamState::numDeleted, StreamStateBuilder::numDeleted)
            .optional("deleted", listOf(UINT64), StreamState::deleted, StreamStateBuilder::deleted)
            .optional("lost", pointerTo(LostData.JSON), StreamState::lost, StreamStateBuilder::lost)
            .field("consumer_count", INT, StreamState::consumers, StreamStateBuilder::consumers)
            .build();

    static final JsonType<StreamState> JSON =
            JsonType.object(FIELDS, StreamStateBuilder::new, StreamStateBuilder::build);

    public StreamState {
        subjects = Map.copyOf(subjects);
        deleted = List.copyOf(deleted);
    }

    /** The JSON mapping, for documents that embed this type. */
    public static JsonType<StreamState> jsonType() {
        return JSON;
    }

    /**
     * Parses a state.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is not a stream state
     */
    public static StreamState read(byte[] json) {
        return GoJsonReader.read(json, GoJsonReader.Unknown.IGNORE, FIELDS, builder())
                .build();
    }

    /** A builder of an empty state. */
    public static StreamStateBuilder builder() {
        return new StreamStateBuilder();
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

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
