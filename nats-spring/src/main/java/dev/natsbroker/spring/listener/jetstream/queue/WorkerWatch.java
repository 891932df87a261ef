package dev.natsbroker.spring.listener.jetstream.queue;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds out how long a worker has been at one delivery by looking at it on each tick, which costs nothing per message. Thread-safe. */
public final class WorkerWatch {
    private final Supplier<@Nullable Object> newestHeld;

    /** Used by the ticks only, like the next. */
    private @Nullable Object newestBefore;

    private long sinceNanos;
    private volatile Duration busy = Duration.ZERO;

    public WorkerWatch(Supplier<@Nullable Object> newestHeld) {
        this.newestHeld = newestHeld;
    }

    public void tick(long nowNanos) {
        Object newest = newestHeld.get();
        if (newest == null || newest != newestBefore) {
            sinceNanos = nowNanos;
        }
        newestBefore = newest;
        busy = Duration.ofNanos(nowNanos - sinceNanos);
    }

    /** How long the worker had been at its delivery at the last tick; zero if it was idle. */
    public Duration busy() {
        return busy;
    }
}
