package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;

/**
 * A stream's stored metadata, as JSON.
 *
 * @param account the name of its account
 * @param created when it was created
 * @param config its configuration
 * @param assignment under which name a cluster knows this copy of the stream; empty if none does
 */
public record StreamDefinition(String account, Instant created, StreamConfig config, String assignment)
        implements JsonWritable {
    /** The assignment of a store until its restore is complete. A start deletes such a store. */
    public static final String RESTORING = "restoring";

    private static final JsonFields<StreamDefinition, Draft> FIELDS = JsonFields.<StreamDefinition, Draft>of()
            .field("account", JsonType.TEXT, StreamDefinition::account, (draft, value) -> draft.account = value)
            .field("created", JsonType.TIME, StreamDefinition::created, (draft, value) -> draft.created = value)
            .field("config", StreamConfig.jsonType(), StreamDefinition::config, (draft, value) -> draft.config = value)
            .optional(
                    "assignment",
                    JsonType.TEXT,
                    StreamDefinition::assignment,
                    (draft, value) -> draft.assignment = value)
            .build();

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is invalid
     */
    public static StreamDefinition fromBytes(byte[] bytes) {
        Draft draft = GoJsonReader.read(bytes, GoJsonReader.Unknown.IGNORE, FIELDS, new Draft());
        return new StreamDefinition(draft.account, draft.created, draft.config, draft.assignment);
    }

    /** The same stream with another configuration. */
    public StreamDefinition with(StreamConfig changed) {
        return new StreamDefinition(account, created, changed, assignment);
    }

    /** The same stream, unknown to any cluster. */
    public StreamDefinition unassigned() {
        return new StreamDefinition(account, created, config, "");
    }

    /** The bytes to store. */
    public byte[] toBytes() {
        return GoJson.compact(this);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }

    private static final class Draft {
        private String account = "";
        private String assignment = "";
        private Instant created = GoTime.ZERO;
        private StreamConfig config = StreamConfig.builder().build();
    }
}
