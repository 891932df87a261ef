package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import tools.jackson.core.JsonGenerator;

/**
 * A consumer's stored metadata, as JSON.
 *
 * @param name its name, also if the configuration has none
 * @param created when it was created
 * @param config its configuration
 */
public record ConsumerDefinition(String name, Instant created, ConsumerConfig config) implements JsonWritable {
    private static final JsonFields<ConsumerDefinition, Draft> FIELDS = JsonFields.<ConsumerDefinition, Draft>of()
            .field("name", JsonType.TEXT, ConsumerDefinition::name, (draft, value) -> draft.name = value)
            .field("created", JsonType.TIME, ConsumerDefinition::created, (draft, value) -> draft.created = value)
            .field(
                    "config",
                    ConsumerConfig.jsonType(),
                    ConsumerDefinition::config,
                    (draft, value) -> draft.config = value)
            .build();

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is invalid
     */
    public static ConsumerDefinition fromBytes(byte[] bytes) {
        Draft draft = GoJsonReader.read(bytes, GoJsonReader.Unknown.IGNORE, FIELDS, new Draft());
        return new ConsumerDefinition(draft.name, draft.created, draft.config);
    }

    /** The bytes to store. */
    public byte[] toBytes() {
        return GoJson.streamed(this);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }

    private static final class Draft {
        private String name = "";
        private Instant created = GoTime.ZERO;
        private ConsumerConfig config = ConsumerConfig.builder().build();
    }
}
