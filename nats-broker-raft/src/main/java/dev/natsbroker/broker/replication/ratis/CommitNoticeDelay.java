package dev.natsbroker.broker.replication.ratis;

import java.util.concurrent.TimeUnit;

/**
 * How long a leader waits before it tells its followers of a commit. Meanwhile new entries may take the news along. If nothing is committed
 * in that time, the leader also sends what it has gathered for its slower followers. The worker sets it; any thread reads.
 */
final class CommitNoticeDelay {
    static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A busy log waits for so many usual answers: one that is only a little late must not end the gathering. */
    private static final int BUSY_ANSWERS = 5;

    private volatile long nanos = QUIET_NANOS;

    long nanos() {
        return nanos;
    }

    /** Nothing was committed during the last wait. */
    void quiet() {
        nanos = QUIET_NANOS;
    }

    /** More was committed during the last wait, and the quickest follower takes {@code answerNanos} for an answer. */
    void busy(long answerNanos) {
        nanos = Math.max(QUIET_NANOS, BUSY_ANSWERS * Math.min(answerNanos, AppendBatching.GATHER_NANOS / BUSY_ANSWERS));
    }
}
