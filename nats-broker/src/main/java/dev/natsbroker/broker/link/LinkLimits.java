package dev.natsbroker.broker.link;

/**
 * The limits of a link for a slow peer.
 *
 * @param maxPending the maximum number of pending bytes
 * @param writeDeadlineNanos how long a write may make no progress while bytes are pending
 * @param closeAtWriteDeadline whether the connection is closed when the deadline is exceeded
 * @param stallFastProducers whether publishers are stalled before the connection is closed; if not, messages for a nearly full peer are
 *     dropped
 * @param readPauseNanos the pause between {@linkplain ReadCoalescing coalesced} reads; 0 for none
 */
public record LinkLimits(
        long maxPending,
        long writeDeadlineNanos,
        boolean closeAtWriteDeadline,
        boolean stallFastProducers,
        long readPauseNanos) {}
