package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.UINT64;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import tools.jackson.core.JsonGenerator;

/**
 * The usage and limits of an account in one tier. Immutable.
 *
 * @param memory bytes in memory
 * @param storage bytes in files
 * @param reservedMemory bytes in memory that streams have reserved
 * @param reservedStorage bytes in files that streams have reserved
 * @param streams the number of streams
 * @param consumers the number of consumers
 * @param limits the limits of the tier
 */
public record AccountTier(
        long memory,
        long storage,
        long reservedMemory,
        long reservedStorage,
        long streams,
        long consumers,
        JetStreamAccountLimits limits)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<AccountTier, Void> FIELDS = JsonFields.<AccountTier, Void>of()
            .field("memory", UINT64, AccountTier::memory)
            .field("storage", UINT64, AccountTier::storage)
            .field("reserved_memory", UINT64, AccountTier::reservedMemory)
            .field("reserved_storage", UINT64, AccountTier::reservedStorage)
            .field("streams", INT, AccountTier::streams)
            .field("consumers", INT, AccountTier::consumers)
            .field("limits", JetStreamAccountLimits.JSON, AccountTier::limits)
            .build();

    static final JsonType<AccountTier> JSON = JsonType.object(FIELDS);

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
