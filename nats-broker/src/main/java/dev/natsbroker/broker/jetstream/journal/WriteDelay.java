package dev.natsbroker.broker.jetstream.journal;

import java.time.Duration;

/**
 * Lets entries that no client waits for, such as a consumer's acks, go with the next awaited block: a write of their own would double the disk
 * operations. It does so only while those blocks keep coming, so an entry waits for at most two periods. Owned by the lane, which commits after
 * each period.
 */
final class WriteDelay {
    private static final Duration PERIOD = Duration.ofMillis(4);

    /** From this many periods with an awaited block on, the next one is expected. A period without halves the count. */
    private static final int BUSY_PERIODS_MIN = 8;

    private static final int BUSY_PERIODS_MAX = 4 * BUSY_PERIODS_MIN;

    private final DelayedTask period;
    private long lastAwaited;
    private boolean isBusy;
    private int busyPeriods;
    private boolean holds;

    WriteDelay(JournalExecutor lane) {
        this.period = new DelayedTask(lane, this::endPeriod);
    }

    /** Whether the pending entries wait; {@code awaited} is the end of the last awaited block. */
    boolean holds(long awaited) {
        if (awaited > lastAwaited) {
            lastAwaited = awaited;
            isBusy = true;
            period.schedule(PERIOD);
        }
        return holds;
    }

    boolean isHolding() {
        return holds;
    }

    private void endPeriod() {
        busyPeriods = isBusy ? Math.min(BUSY_PERIODS_MAX, busyPeriods + 1) : busyPeriods / 2;
        holds = isBusy && busyPeriods >= BUSY_PERIODS_MIN;
        isBusy = false;
        if (busyPeriods > 0) {
            period.schedule(PERIOD);
        }
    }
}
