package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.Unsigned;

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
        @Unsigned long memory,
        @Unsigned long storage,
        @Unsigned long reservedMemory,
        @Unsigned long reservedStorage,
        long streams,
        long consumers,
        JetStreamAccountLimits limits) {}
