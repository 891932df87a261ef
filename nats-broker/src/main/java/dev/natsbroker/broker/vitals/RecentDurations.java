package dev.natsbroker.broker.vitals;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Collects {@link Timings} without allocating. Thread-safe. */
public final class RecentDurations {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final class Sum {
        private long count;
        private long total;
        private long longest;

        void add(long nanos) {
            count++;
            total += nanos;
            longest = Math.max(longest, nanos);
        }

        void clear() {
            count = 0;
            total = 0;
            longest = 0;
        }
    }

    private final Object lock = new Object();
    private final Sum all = new Sum();
    private Sum current = new Sum();
    private Sum previous = new Sum();
    private long periodBegan;

    /** Records an operation by two readings of a monotonic clock. */
    public void add(long began, long ended) {
        synchronized (lock) {
            if (all.count == 0 || ended - periodBegan >= PERIOD_NANOS) {
                beginPeriod(ended);
            }
            current.add(ended - began);
            all.add(ended - began);
        }
    }

    private void beginPeriod(long now) {
        Sum reused = previous;
        previous = current;
        current = reused;
        current.clear();
        if (now - periodBegan >= 2 * PERIOD_NANOS) {
            previous.clear();
        }
        periodBegan = now;
    }

    public Timings timings() {
        synchronized (lock) {
            return new Timings(
                    all.count,
                    all.total,
                    Duration.ofNanos((current.total + previous.total) / Math.max(1, current.count + previous.count)),
                    Duration.ofNanos(Math.max(current.longest, previous.longest)));
        }
    }
}
