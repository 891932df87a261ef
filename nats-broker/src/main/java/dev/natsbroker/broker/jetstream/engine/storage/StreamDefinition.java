package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;

/**
 * A stream's stored metadata, as JSON.
 *
 * @param account the name of its account
 * @param created when it was created
 * @param config its configuration
 * @param assignment under which name a cluster knows this copy of the stream; empty if none does
 */
public record StreamDefinition(
        String account,
        Instant created,
        StreamConfig config,
        @OmitEmpty String assignment) {
    /** The assignment of a store until its restore is complete. A start deletes such a store. */
    public static final String RESTORING = "restoring";

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException if the JSON is invalid
     */
    public static StreamDefinition fromBytes(byte[] bytes) {
        StreamDefinition usual = UsualDefinitions.stream(bytes);
        return usual != null ? usual : GoJson.read(bytes, StreamDefinition.class);
    }

    /** The same stream with another configuration. */
    public StreamDefinition with(StreamConfig changed) {
        return new StreamDefinition(account, created, changed, assignment);
    }

    /** The same stream under another {@link #assignment}. */
    public StreamDefinition assignedAs(String other) {
        return new StreamDefinition(account, created, config, other);
    }

    /** The bytes to store. */
    public byte[] toBytes() {
        return GoJson.compact(this);
    }
}
