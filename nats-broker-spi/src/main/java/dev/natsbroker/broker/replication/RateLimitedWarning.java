package dev.natsbroker.broker.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Logs at most one warning a minute, for events that another server may repeat many times a second. Thread-safe. */
public final class RateLimitedWarning {
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Consumer<String> log;
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    /** Creates a warning that is written to {@code log}. */
    public RateLimitedWarning(Consumer<String> log) {
        this.log = log;
    }

    /** Writes {@code text} unless the last warning was written less than a minute ago. */
    public void warn(String text) {
        long now = System.nanoTime();
        long next = nextNanos.get();
        if (now - next >= 0 && nextNanos.compareAndSet(next, now + PAUSE_NANOS)) {
            log.accept(text);
        }
    }
}
