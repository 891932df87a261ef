package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStateJson;
import dev.natsbroker.broker.json.GoJson;

/**
 * A consumer in an archive of its stream.
 *
 * @param config its configuration
 * @param state its delivery and ack state
 */
public record ConsumerArchive(ConsumerConfig config, ConsumerStateJson state) {

    /**
     * Parses an archived consumer.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is invalid
     */
    public static ConsumerArchive fromBytes(byte[] json) {
        return GoJson.read(json, ConsumerArchive.class);
    }

    /** The JSON. */
    public byte[] toBytes() {
        return GoJson.compact(this);
    }
}
