package dev.natsbroker.broker.link;

import java.util.concurrent.TimeUnit;

/**
 * Decides when to delay reading a connection that sends many small packets, so that one read collects many of them. A read costs several
 * microseconds in the kernel regardless of its size, and so does the subsequent write to each receiver.
 *
 * <p>The delay would slow down a peer that waits for responses. So its rate is measured without pauses first, and pauses continue only while
 * it sustains that rate. Owned by the connection's event loop.
 */
final class ReadCoalescing {
    static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Rates are compared at this interval. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The cost of larger reads is dominated by their size, so coalescing them saves little. */
    private static final int SMALL_READ_BYTES = 4 << 10;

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

    /** Counts a read of {@code length} bytes, and returns whether the next one should wait for {@link #PAUSE_NANOS}. */
    boolean countRead(int length, long nowNanos) {
        reads++;
        bytes += length;
        long elapsed = nowNanos - sinceNanos;
        if (elapsed >= (periods + 1) * PERIOD_NANOS) {
            periods++;
            if (!isPausing) {
                endFreePeriod(elapsed, nowNanos);
            } else if (bytes < RATE_KEPT * freeRate * elapsed || periods == PAUSING_PERIODS_MAX) {
                endPauses(nowNanos);
            }
        }
        return isPausing;
    }

    private void endFreePeriod(long elapsed, long nowNanos) {
        freeRate = (double) bytes / elapsed;
        periodsUntilTrial = Math.max(0, periodsUntilTrial - 1);
        boolean wouldHalveReads = reads * PAUSE_NANOS >= 2 * elapsed;
        begin(periodsUntilTrial == 0 && wouldHalveReads && bytes / reads <= SMALL_READ_BYTES, nowNanos);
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
