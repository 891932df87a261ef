package dev.natsbroker.broker.vitals;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the syncs of a store take, and whether that makes its disk slow. Thread-safe; a sync allocates nothing.
 *
 * <p>A period of five seconds is slow if at least half of its syncs are, or if one outlasts it. Three slow periods in a row make the disk slow,
 * and two others in a row end that. So neither the sync of a large file nor a pause of the process counts. Periods without syncs say nothing.
 */
public final class SyncTimes {
    /** Ten times what a busy hard disk needs. */
    public static final Duration SLOW = Duration.ofMillis(250);

    private static final long SLOW_NANOS = SLOW.toNanos();
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PERIODS_TO_BEGIN = 3;
    private static final int PERIODS_TO_END = 2;

    private final LongSupplier nanoTime;
    private final RecentDurations durations = new RecentDurations();
    private final Object lock = new Object();

    /** When the running syncs began, oldest first. */
    private long[] running = new long[8];

    private int runningCount;
    private long periodBegan;
    private int slowSyncs;
    private int quickSyncs;

    /** The periods in a row that contradict {@link #isSlow}. */
    private int contraryPeriods;

    private boolean isSlow;

    SyncTimes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.periodBegan = nanoTime.getAsLong();
    }

    /** Returns the argument for {@link #end}. */
    long begin() {
        synchronized (lock) {
            if (runningCount == running.length) {
                running = Arrays.copyOf(running, 2 * runningCount);
            }
            long now = nanoTime.getAsLong();
            running[runningCount++] = now;
            return now;
        }
    }

    /** @param hasSynced false for a failure or a direct write, which say nothing about syncs unless they were slow */
    void end(long began, boolean hasSynced) {
        synchronized (lock) {
            long now = nanoTime.getAsLong();
            removeRunning(began);
            if (now - began >= SLOW_NANOS) {
                slowSyncs++;
                durations.add(began, now);
            } else if (hasSynced) {
                quickSyncs++;
                durations.add(began, now);
            }
            judge(now);
        }
    }

    private void removeRunning(long began) {
        int index = 0;
        while (running[index] != began) {
            index++;
        }
        runningCount--;
        System.arraycopy(running, index + 1, running, index, runningCount - index);
    }

    private void judge(long now) {
        boolean isStuck = runningCount > 0 && now - running[0] >= PERIOD_NANOS;
        if (now - periodBegan < PERIOD_NANOS || (slowSyncs + quickSyncs == 0 && !isStuck)) {
            return;
        }
        boolean wasSlow = isStuck || slowSyncs >= quickSyncs;
        contraryPeriods = wasSlow == isSlow ? 0 : contraryPeriods + 1;
        if (contraryPeriods == (isSlow ? PERIODS_TO_END : PERIODS_TO_BEGIN)) {
            isSlow = wasSlow;
            contraryPeriods = 0;
        }
        periodBegan = now;
        slowSyncs = 0;
        quickSyncs = 0;
    }

    /** Whether syncs have been slow for some time. */
    public boolean isSlow() {
        synchronized (lock) {
            judge(nanoTime.getAsLong());
            return isSlow;
        }
    }

    /** For how long the oldest unfinished sync has run; zero if there is none. */
    public Duration running() {
        synchronized (lock) {
            return runningCount == 0 ? Duration.ZERO : Duration.ofNanos(nanoTime.getAsLong() - running[0]);
        }
    }

    /** The longest of the recent syncs, including those that still run. Unlike {@link #isSlow}, it rises at once. */
    public Duration recent() {
        Duration unfinished = running();
        Duration finished = timings().longest();
        return unfinished.compareTo(finished) > 0 ? unfinished : finished;
    }

    public Timings timings() {
        return durations.timings();
    }
}
