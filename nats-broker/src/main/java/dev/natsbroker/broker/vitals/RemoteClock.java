package dev.natsbroker.broker.vitals;

import java.util.concurrent.TimeUnit;

/**
 * The clock of another server, as its difference from the local monotonic clock. That stays true while the server is silent, and when the local
 * date jumps. Owned by one thread.
 *
 * <p>A delayed heartbeat looks like a clock that is behind, and never like one that is ahead. So a later time is believed at once, and an earlier
 * one when the heartbeats of some seconds have shown the same.
 */
final class RemoteClock {
    private static final long JITTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int READINGS_TO_GO_BACK = 10;
    private static final long NANOS_TO_GO_BACK = TimeUnit.SECONDS.toNanos(5);

    private long base;
    private long earlierBase;
    private long earlierSince;
    private int earlierReadings;

    RemoteClock(long base) {
        this.base = base;
    }

    /** @param now a reading of the clock for timeouts */
    void read(long shownBase, long now) {
        if (shownBase >= base) {
            base = shownBase;
            earlierReadings = 0;
        } else if (earlierReadings == 0 || Math.abs(shownBase - earlierBase) > JITTER_NANOS) {
            earlierBase = shownBase;
            earlierSince = now;
            earlierReadings = 1;
        } else {
            earlierBase = Math.max(earlierBase, shownBase);
            if (++earlierReadings >= READINGS_TO_GO_BACK && now - earlierSince >= NANOS_TO_GO_BACK) {
                base = earlierBase;
                earlierReadings = 0;
            }
        }
    }

    /** Its date at a reading of the local monotonic clock. */
    long dateAt(long nanoTime) {
        return base + nanoTime;
    }
}
