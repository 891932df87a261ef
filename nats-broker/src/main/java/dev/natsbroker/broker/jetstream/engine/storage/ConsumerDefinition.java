package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.json.GoJson;
import java.time.Instant;

/**
 * A consumer's stored metadata, as JSON.
 *
 * @param name its name, also if the configuration has none
 * @param created when it was created
 * @param config its configuration
 */
public record ConsumerDefinition(String name, Instant created, ConsumerConfig config) {

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is invalid
     */
    public static ConsumerDefinition fromBytes(byte[] bytes) {
        ConsumerDefinition usual = UsualDefinitions.consumer(bytes);
        return usual != null ? usual : GoJson.read(bytes, ConsumerDefinition.class);
    }

    /** The bytes to store. */
    public byte[] toBytes() {
        return GoJson.compact(this);
    }
}
