package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.StorageType;

/**
 * The server and account limits against which configurations are validated. Immutable.
 *
 * @param duplicateWindowNanosMax maximum duplicate window, 0 for no limit
 * @param maxAckPending maximum pending acknowledgements of a consumer, as configured by {@code max_ack_pending}; 0 or less for no limit
 * @param maxRequestBatch largest batch of a pull request, 0 for no limit
 * @param isMaxBytesRequired whether the account requires {@code max_bytes} for each stream
 * @param fileStreamBytesMax largest {@code max_bytes} of the account's file streams, 0 or less for no limit
 * @param memoryStreamBytesMax the same for memory streams
 * @param accountMaxAckPending the account's limit of pending acknowledgements, 0 or less for no limit
 * @param accountMaxConsumers how many consumers the account allows each stream, 0 or less for no limit
 * @param isClustered whether there are other servers that can hold replicas
 */
public record ServerLimits(
        long duplicateWindowNanosMax,
        long maxAckPending,
        long maxRequestBatch,
        boolean isMaxBytesRequired,
        long fileStreamBytesMax,
        long memoryStreamBytesMax,
        long accountMaxAckPending,
        long accountMaxConsumers,
        boolean isClustered) {

    /** No limits at all. */
    public static final ServerLimits UNLIMITED = new ServerLimits(0, -1, 0, false, -1, -1, -1, -1, false);

    /** The account's largest {@code max_bytes} for that storage, 0 or less for no limit. */
    long streamBytesMax(StorageType storage) {
        return storage == StorageType.MEMORY ? memoryStreamBytesMax : fileStreamBytesMax;
    }
}
