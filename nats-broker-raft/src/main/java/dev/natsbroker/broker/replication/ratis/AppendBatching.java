package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.TimeUnit;

/**
 * Tracks a follower's response time and decides how long its entries may be batched. A commit waits only for the fastest followers. The others
 * receive the blocks of a busy log in batches, which saves requests and syncs. Owned by the worker.
 */
final class AppendBatching {
    static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    static final int GATHER_BYTES = 1536 << 10;

    /** Well below the lag at which a replica is no longer shown as current. */
    static final int GATHER_BLOCKS = 24;

    /** The smoothing divisor of the moving average of response times. */
    private static final int SMOOTHING = 4;

    /** Scheduling alone makes a sync of a quick disk this much longer. */
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private long usualNanos;
    private long gatherEndNanos;
    private long gatheredBytes;
    private int gatheredBlocks;

    AppendBatching(long nowNanos) {
        this.gatherEndNanos = nowNanos;
    }

    /** Whether a follower responds so much sooner than the leader's disk that it should take the leader's place in a majority. */
    static boolean outrunsLeader(long answerNanos, long leaderSyncNanos) {
        return answerNanos < (leaderSyncNanos - JITTER_NANOS) / 2;
    }

    /** Records that entries were sent. */
    void sent(long nowNanos) {
        gatherEndNanos = nowNanos + GATHER_NANOS;
    }

    /** Records that entries were acknowledged {@code nanos} after they were sent. */
    void answered(long nanos) {
        usualNanos += (nanos - usualNanos) / SMOOTHING;
    }

    long usualNanos() {
        return usualNanos;
    }

    /** Whether the follower is known to respond before the next batch is due. */
    boolean isQuick() {
        return usualNanos > 0 && usualNanos < GATHER_NANOS;
    }

    /** Counts a block that the follower does not need at once. */
    void gather(int bytes) {
        gatheredBytes += bytes;
        gatheredBlocks++;
    }

    /** Whether batched blocks may wait for more. The first block after an idle period does not wait. */
    boolean isGathering(long nowNanos) {
        return gatheredBlocks > 0
                && gatheredBlocks < GATHER_BLOCKS
                && gatheredBytes < GATHER_BYTES
                && nowNanos - gatherEndNanos < 0;
    }

    /** Ends batching because the batched blocks are needed now. */
    void endGathering() {
        gatheredBytes = 0;
        gatheredBlocks = 0;
    }
}
