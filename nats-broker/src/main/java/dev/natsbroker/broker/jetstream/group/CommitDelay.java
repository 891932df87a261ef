package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Briefly delays a block that is smaller than the busy one before it. A publisher sends more when its acknowledgements arrive, so once its
 * window is split over two blocks, the parts would alternate for good, each at the cost of a commit. Owned by the lane.
 */
final class CommitDelay {
    /** After a block with fewer entries nothing is delayed, and so no publisher that waits for each acknowledgement. */
    static final int BUSY_ENTRIES = 64;

    static final Duration DELAY_MAX = Duration.ofMillis(3);

    /** A block may lack this fraction of the entries, so that the expectation falls with the load. */
    private static final int TOLERANCE = 16;

    private final ClusterClock clusterClock;
    private final Executor lane;
    private int expectedEntries;
    private long endNanos;
    private boolean isTimerSet;

    CommitDelay(ClusterClock clusterClock, Executor lane) {
        this.clusterClock = clusterClock;
        this.lane = lane;
    }

    /** Records a commit. The next block is delayed for no longer than this one took. */
    void committed(int entries, long tookNanos) {
        expectedEntries = entries < BUSY_ENTRIES ? 0 : entries - entries / TOLERANCE;
        endNanos = clusterClock.nanoTime() + Math.min(tookNanos, DELAY_MAX.toNanos());
    }

    /** Whether a block should wait for more entries. If so, the lane runs a batch when the delay ends. */
    boolean holds(int entries) {
        long leftNanos = entries < expectedEntries ? endNanos - clusterClock.nanoTime() : 0;
        if (leftNanos > 0 && !isTimerSet) {
            isTimerSet = true;
            clusterClock.after(Duration.ofNanos(leftNanos), lane, () -> isTimerSet = false);
        }
        return leftNanos > 0;
    }
}
