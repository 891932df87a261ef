package dev.natsbroker.broker.runtime;

import java.util.concurrent.TimeUnit;

/**
 * Detects jumps of the wall clock, caused by an operator, NTP or a suspended machine. Code that measures a duration from a timestamp queries
 * this first and adjusts the timestamp by the result. Owned by one thread.
 */
public final class ClockWatch {
    /** Smaller differences come from reading two clocks one after the other, and do not matter to any duration. */
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int READINGS_MAX = 10;

    private final BrokerClock clock;
    private long offsetNanos;

    /** Starts watching {@code clock}. */
    public ClockWatch(BrokerClock clock) {
        this.clock = clock;
        this.offsetNanos = readOffset();
    }

    /** The jump of the wall clock since the last call, in nanoseconds: positive if forward, negative if back, 0 if there was none. */
    public long movedNanos() {
        return movedNanos(clock.nanoTime(), clock.epochNanos());
    }

    /** Like {@link #movedNanos()}, with readings of both clocks that the caller has just taken. */
    public long movedNanos(long nanoTime, long epochNanos) {
        if (Math.abs(epochNanos - nanoTime - offsetNanos) <= TOLERANCE_NANOS) {
            return 0;
        }
        long offset = readOffset(); // the thread may have been paused between the two readings
        long moved = offset - offsetNanos;
        if (Math.abs(moved) <= TOLERANCE_NANOS) {
            return 0;
        }
        offsetNanos = offset;
        return moved;
    }

    private long readOffset() {
        long offset = 0;
        for (int i = 0; i < READINGS_MAX; i++) {
            long before = clock.nanoTime();
            offset = clock.epochNanos() - before;
            if (clock.nanoTime() - before <= TOLERANCE_NANOS / 2) {
                break;
            }
        }
        return offset;
    }
}
