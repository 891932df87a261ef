package dev.natsbroker.bench.faults;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks an operation that an application repeats: how often it has succeeded, and how long it has stalled. Thread-safe. */
final class Activity {
    private final String name;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestNanos = new AtomicLong();

    Activity(String name) {
        this.name = name;
    }

    void done() {
        long now = System.nanoTime();
        longestNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
        count.incrementAndGet();
    }

    /** Waits for more successes than can have been in flight already. */
    void awaitProgress() {
        long goal = count.get() + 20;
        Patience.await("more " + name, () -> count.get() >= goal);
    }

    /** The longest time without progress since the last call. */
    long takeLongestMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos.getAndSet(0));
    }

    String name() {
        return name;
    }

    long count() {
        return count.get();
    }
}
