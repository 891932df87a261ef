package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.TimeUnit;

/**
 * How quickly a follower answers, and for how long its entries may be gathered. A commit waits only for the quickest followers. The others
 * get the blocks of a busy log several at a time, which saves requests and syncs. Owned by the worker.
 */
final class AppendBatching {
    static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    static final int GATHER_BYTES = 1536 << 10;

    /** Well below the lag at which a replica is no longer shown as current. */
    static final int GATHER_BLOCKS = 16;

    /** One answer moves the usual time by this part of its difference. */
    private static final int SMOOTHING = 4;

    private long usualNanos;
    private long gatherEndNanos;
    private long gatheredBytes;
    private int gatheredBlocks;

    AppendBatching(long nowNanos) {
        this.gatherEndNanos = nowNanos;
    }

    /** Entries were sent. */
    void sent(long nowNanos) {
        gatherEndNanos = nowNanos + GATHER_NANOS;
    }

    /** Entries were acknowledged {@code nanos} after they were sent. */
    void answered(long nanos) {
        usualNanos += (nanos - usualNanos) / SMOOTHING;
    }

    long usualNanos() {
        return usualNanos;
    }

    /** Counts a block that the follower does not need at once. */
    void gather(int bytes) {
        gatheredBytes += bytes;
        gatheredBlocks++;
    }

    /** Whether blocks were gathered that may wait for more. The first block after a quiet time does not wait. */
    boolean isGathering(long nowNanos) {
        return gatheredBlocks > 0
                && gatheredBlocks < GATHER_BLOCKS
                && gatheredBytes < GATHER_BYTES
                && nowNanos - gatherEndNanos < 0;
    }

    /** What was gathered is needed now. */
    void endGathering() {
        gatheredBytes = 0;
        gatheredBlocks = 0;
    }
}
