package dev.natsbroker.bench.faults;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Measures the time between acknowledgements. Thread-safe. */
final class AckGaps {
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong count = new AtomicLong();

    void acknowledged() {
        long now = System.nanoTime();
        longestNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
        count.incrementAndGet();
    }

    /** Waits for the next acknowledgement, and returns the longest gap since the last call in milliseconds. */
    long awaitNext() {
        long before = count.get();
        Patience.await("an acknowledgement", () -> count.get() > before);
        return TimeUnit.NANOSECONDS.toMillis(longestNanos.getAndSet(0));
    }
}
