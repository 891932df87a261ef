package dev.natsbroker.spring.listener.jetstream.source;

/**
 * The default prefetch: one second of the listener's own work, so that other instances get the rest of a backlog. That is at most nine tenths of
 * max ack pending and 32 MB, but in any case a message or batch for each thread.
 *
 * @param perCall the messages of one call: the batch size, or 1
 */
record PrefetchRule(int threads, int perCall) {
    static final long BYTES_MAX = 32 << 20;

    /** The objects of a small message need more of the heap than its bytes. */
    private static final long OBJECT_BYTES = 512;

    int least() {
        return (int) Math.min(Integer.MAX_VALUE, (long) threads * perCall);
    }

    /** How many messages to hold, in whole batches. {@code maxAckPending} is the sum of all partitions, or 0 for no limit. */
    int limit(long perSecond, long maxAckPending, long averageBytes) {
        long allowed = maxAckPending > 0 ? Math.min(perSecond, maxAckPending * 9 / 10) : perSecond;
        long fitting = Math.min(allowed, BYTES_MAX / (averageBytes + OBJECT_BYTES));
        return (int) Math.max(least(), fitting - fitting % perCall);
    }
}
