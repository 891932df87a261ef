package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.runtime.SharedQuota;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The heap that the {@linkplain LaneIntake intakes} of several lanes have together: for the messages that wait, and for the batches that each pair of
 * a publishing thread and a lane keeps for reuse. Thread-safe.
 */
public final class IntakeGroup {
    private final SharedQuota waiting;
    private final long keptBytesMax;
    private final AtomicLong keptBytes = new AtomicLong();
    private final List<LaneIntake> intakes = new CopyOnWriteArrayList<>();

    /**
     * @param lanes how many intakes will join, all on one thread
     * @param keptBytesMax the limit for reused batches
     */
    public IntakeGroup(int lanes, long keptBytesMax) {
        this.waiting = new SharedQuota(lanes);
        this.keptBytesMax = keptBytesMax;
    }

    /** Returns the intake's number in {@link #waiting}. */
    int add(LaneIntake intake, LongSupplier waitingBytes) {
        waiting.count(intakes.size(), waitingBytes);
        intakes.add(intake);
        return intakes.size() - 1;
    }

    SharedQuota waiting() {
        return waiting;
    }

    /**
     * Counts a batch that is new or has grown; returns whether it may be reused. Beyond the limit all spare batches are dropped, so that pairs that
     * were busy once do not keep the memory from those that are busy now.
     */
    boolean keep(long moreBytes) {
        if (keptBytes.addAndGet(moreBytes) > keptBytesMax) {
            intakes.forEach(LaneIntake::dropSpares);
        }
        return keptBytes.get() <= keptBytesMax;
    }

    /** Stops counting a batch that is no longer reused. */
    void dropped(long bytes) {
        keptBytes.addAndGet(-bytes);
    }
}
