package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.TimeUnit;

/**
 * The commit index that requests carry to one follower. While the log is busy it advances in steps, because each advance wakes the follower's
 * state machine. Owned by the worker.
 */
final class CommitSteps {
    static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** Well below the lag at which a replica is no longer shown as current. */
    static final int STEP_ENTRIES = 16;

    private long sent = -1;
    private long stepEndNanos;

    CommitSteps(long nowNanos) {
        this.stepEndNanos = nowNanos;
    }

    /**
     * The index for the next request.
     *
     * @param needed what the follower must learn now
     */
    long next(long committed, long needed, long nowNanos) {
        if (sent < needed || committed - sent >= STEP_ENTRIES || nowNanos - stepEndNanos >= 0) {
            sent = committed;
            stepEndNanos = nowNanos + STEP_NANOS;
        }
        return sent;
    }
}
