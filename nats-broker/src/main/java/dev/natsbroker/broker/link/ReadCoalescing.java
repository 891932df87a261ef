package dev.natsbroker.broker.link;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to delay reading a connection that sends many small packets, so that one read collects many of them. A read costs several
 * microseconds in the kernel regardless of its size, and so does the subsequent write to each receiver. A stream's messages also share
 * a sync.
 *
 * <p>The delay would slow down a peer that waits for responses. So its rate is measured without pauses first, and pauses continue only while
 * it sustains that rate. Owned by the connection's event loop.
 */
final class ReadCoalescing {
    /** Rates are compared at an interval of this many pauses. */
    private static final int PERIOD_PAUSES = 20;
    /**
     * Reads count as small up to this size for each {@link #SMALL_READ_NANOS} of a pause. The cost of larger ones is dominated by their size, so
     * coalescing them saves little.
     */
    private static final int SMALL_READ_BYTES = 4 << 10;

    private static final long SMALL_READ_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final double RATE_KEPT = 0.9;
    /** Pauses that end within this many periods have failed their trial. */
    private static final int TRIAL_PERIODS = 2;
    /** After this many periods, the rate without pauses is measured again. */
    private static final int PAUSING_PERIODS_MAX = 32;

    private static final int BACKOFF_PERIODS_MAX = 1024;

    private boolean isPausing;
    // The measurements since the pauses, or the current period without pauses, began.
    private long sinceNanos;
    private int periods;
    private int reads;
    private long bytes;
    /** Bytes per nanosecond, without pauses. */
    private double freeRate;

    private int backoffPeriods = 1;
    private int periodsUntilTrial;

    ReadCoalescing(long nowNanos) {
        this.sinceNanos = nowNanos;
    }

    /** Counts a read of {@code length} bytes, and returns whether the next one should wait for {@code pauseNanos}. */
    boolean countRead(int length, long nowNanos, long pauseNanos) {
        reads++;
        bytes += length;
        long elapsed = nowNanos - sinceNanos;
        if (elapsed >= (periods + 1) * pauseNanos * PERIOD_PAUSES) {
            periods++;
            if (!isPausing) {
                endFreePeriod(elapsed, nowNanos, pauseNanos);
            } else if (bytes < RATE_KEPT * freeRate * elapsed || periods == PAUSING_PERIODS_MAX) {
                endPauses(nowNanos);
            }
        }
        return isPausing;
    }

    private void endFreePeriod(long elapsed, long nowNanos, long pauseNanos) {
        freeRate = (double) bytes / elapsed;
        periodsUntilTrial = Math.max(0, periodsUntilTrial - 1);
        boolean wouldHalveReads = reads * pauseNanos >= 2 * elapsed;
        boolean areSmall = bytes / reads <= SMALL_READ_BYTES * pauseNanos / SMALL_READ_NANOS;
        begin(periodsUntilTrial == 0 && wouldHalveReads && areSmall, nowNanos);
    }

    private void endPauses(long nowNanos) {
        backoffPeriods = periods > TRIAL_PERIODS ? 1 : Math.min(2 * backoffPeriods, BACKOFF_PERIODS_MAX);
        periodsUntilTrial = backoffPeriods;
        begin(false, nowNanos);
    }

    private void begin(boolean pausing, long nowNanos) {
        isPausing = pausing;
        sinceNanos = nowNanos;
        periods = 0;
        reads = 0;
        bytes = 0;
    }
}
