package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects the contents of a bucket through a watch. The client library's list methods silently return a partial result if the connection is
 * lost; this class fails instead. One thread at a time adds entries, and does not wake the one that waits.
 */
final class SnapshotCollector<T> {
    private static final NatsClock CLOCK = NatsClock.system();

    private final List<T> entries = new ArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);

    private volatile long lastNanos;

    /**
     * Waits for all entries and returns them.
     *
     * @param timeout maximum time between two entries
     * @param progress counts the turns of those that are ahead; while it grows, the wait goes on
     * @throws IOException if the timeout elapses
     */
    List<T> await(Duration timeout, LongSupplier progress) throws IOException, InterruptedException {
        lastNanos = CLOCK.nanoTime();
        long before = progress.getAsLong();
        while (!end.await(nanosLeft(timeout), TimeUnit.NANOSECONDS)) {
            long now = progress.getAsLong();
            if (now > before) {
                before = now;
                lastNanos = CLOCK.nanoTime();
            } else if (nanosLeft(timeout) <= 0) {
                throw new IOException(
                        "No further entry arrived within " + timeout + " after " + entries.size() + " entries");
            }
        }
        return entries;
    }

    private long nanosLeft(Duration timeout) {
        return lastNanos + timeout.toNanos() - CLOCK.nanoTime();
    }

    /** Ignores an entry that follows the end. */
    void add(T entry) {
        if (end.getCount() > 0) {
            entries.add(entry);
            lastNanos = CLOCK.nanoTime();
        }
    }

    void end() {
        end.countDown();
    }
}
