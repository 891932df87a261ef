package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.JsonName;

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
        @JsonName("memory_max_stream_bytes") long memoryStreamBytesMax,
        @JsonName("storage_max_stream_bytes") long storageStreamBytesMax,
        boolean maxBytesRequired) {

    /** No limits. */
    public static final JetStreamAccountLimits UNLIMITED =
            new JetStreamAccountLimits(-1, -1, -1, -1, -1, -1, -1, false);
}
