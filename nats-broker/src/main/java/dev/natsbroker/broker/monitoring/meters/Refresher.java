package dev.natsbroker.broker.monitoring.meters;

import dev.natsbroker.broker.monitoring.BrokerView;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Takes a reading for many meters when one of them is read, but at most once a second, so that it serves a whole scrape. Thread-safe. */
final class Refresher {
    private static final Duration FRESH = Duration.ofSeconds(1);

    private final BrokerView view;
    private final Runnable reading;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable Instant readAt;
    private volatile boolean closed;

    /** @param reading runs on one thread at a time */
    Refresher(BrokerView view, Runnable reading) {
        this.view = view;
        this.reading = reading;
    }

    /** Does not wait for another thread's reading: the caller then gets the previous values. */
    void refresh() {
        if (isStale() && lock.tryLock()) {
            try {
                if (!closed && isStale()) {
                    readAt = view.now(); // first: the meters that it registers may be read immediately
                    reading.run();
                    readAt = view.now(); // a slow reading must not be repeated for the next meter
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean isStale() {
        Instant last = readAt;
        return last == null || Duration.between(last, view.now()).abs().compareTo(FRESH) >= 0;
    }

    /** Ends the readings, and runs {@code cleanUp} after the last. */
    void close(Runnable cleanUp) {
        closed = true;
        lock.lock();
        try {
            cleanUp.run();
        } finally {
            lock.unlock();
        }
    }
}
