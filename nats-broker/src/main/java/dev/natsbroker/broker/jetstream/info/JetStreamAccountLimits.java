package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.BOOL;
import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.INT64;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import tools.jackson.core.JsonGenerator;

/**
 * The JetStream limits of an account; -1 means unlimited. Immutable.
 *
 * @param maxMemory bytes in memory
 * @param maxStorage bytes in files
 * @param maxStreams the number of streams
 * @param maxConsumers the number of consumers
 * @param maxAckPending pending acknowledgements of a consumer
 * @param memoryStreamBytesMax bytes of a stream in memory
 * @param storageStreamBytesMax bytes of a stream in files
 * @param maxBytesRequired whether streams must set {@code max_bytes}
 */
public record JetStreamAccountLimits(
        long maxMemory,
        long maxStorage,
        long maxStreams,
        long maxConsumers,
        long maxAckPending,
        long memoryStreamBytesMax,
        long storageStreamBytesMax,
        boolean maxBytesRequired)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<JetStreamAccountLimits, Void> FIELDS = JsonFields.<JetStreamAccountLimits, Void>of()
            .field("max_memory", INT64, JetStreamAccountLimits::maxMemory)
            .field("max_storage", INT64, JetStreamAccountLimits::maxStorage)
            .field("max_streams", INT, JetStreamAccountLimits::maxStreams)
            .field("max_consumers", INT, JetStreamAccountLimits::maxConsumers)
            .field("max_ack_pending", INT, JetStreamAccountLimits::maxAckPending)
            .field("memory_max_stream_bytes", INT64, JetStreamAccountLimits::memoryStreamBytesMax)
            .field("storage_max_stream_bytes", INT64, JetStreamAccountLimits::storageStreamBytesMax)
            .field("max_bytes_required", BOOL, JetStreamAccountLimits::maxBytesRequired)
            .build();

    static final JsonType<JetStreamAccountLimits> JSON = JsonType.object(FIELDS);

    /** No limits. */
    public static final JetStreamAccountLimits UNLIMITED =
            new JetStreamAccountLimits(-1, -1, -1, -1, -1, -1, -1, false);

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
