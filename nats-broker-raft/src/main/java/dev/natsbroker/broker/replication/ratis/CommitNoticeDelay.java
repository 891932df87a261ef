package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.TimeUnit;

/**
 * How long a leader waits before it notifies its followers of a commit. Meanwhile the commit index may piggyback on new entries. If nothing is
 * committed in that time, the leader also sends what it has batched for its slower followers. Written by the worker; any thread reads.
 */
final class CommitNoticeDelay {
    static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A busy log waits for this many typical response times, so that a slightly late reply does not end batching. */
    private static final int BUSY_ANSWERS = 5;

    static final long BUSY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(25);

    private volatile long nanos = QUIET_NANOS;

    long nanos() {
        return nanos;
    }

    /** Nothing was committed during the last wait. */
    void quiet() {
        nanos = QUIET_NANOS;
    }

    /** More was committed during the last wait, and the fastest follower responds in {@code answerNanos}. */
    void busy(long answerNanos) {
        nanos = Math.max(QUIET_NANOS, BUSY_ANSWERS * Math.min(answerNanos, BUSY_NANOS_MAX / BUSY_ANSWERS));
    }
}
