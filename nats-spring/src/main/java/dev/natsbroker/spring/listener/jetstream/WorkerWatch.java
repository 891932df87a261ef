package dev.natsbroker.spring.listener.jetstream;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Finds out how long a worker has been at one delivery by looking at it on each tick, which costs nothing per message. Thread-safe. */
final class WorkerWatch {
    private final Worker worker;

    /** Used by the ticks only, like the next two. */
    private @Nullable Delivery newest;

    private @Nullable Delivery newestBefore;
    private long sinceNanos;
    private volatile Duration busy = Duration.ZERO;

    WorkerWatch(Worker worker) {
        this.worker = worker;
    }

    void tick(long nowNanos) {
        newest = null;
        worker.forEachHeld(delivery -> newest = delivery);
        if (newest == null || newest != newestBefore) {
            sinceNanos = nowNanos;
        }
        newestBefore = newest;
        busy = Duration.ofNanos(nowNanos - sinceNanos);
    }

    /** How long the worker had been at its delivery at the last tick; zero if it was idle. */
    Duration busy() {
        return busy;
    }
}
