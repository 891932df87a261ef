package dev.natsbroker.broker.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A clock for tests that only advances when {@link #advance} is called. Thread-safe. */
public final class ManualClock implements BrokerClock {
    private volatile Instant start;
    private final AtomicLong elapsedNanos = new AtomicLong();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Creates a clock set to {@code start}. */
    public ManualClock(Instant start) {
        this.start = start;
    }

    /** Advances time and notifies the brokers that use this clock. */
    public void advance(Duration step) {
        if (step.isNegative()) {
            throw new IllegalArgumentException("Cannot move the clock by " + step + ": time only goes forward");
        }
        elapsedNanos.addAndGet(step.toNanos());
        listeners.forEach(Runnable::run);
    }

    /**
     * Steps the wall clock forward or back, as an operator or NTP would, without changing the monotonic clock. Notifies the brokers that use
     * this clock, as {@link #advance} does.
     */
    public synchronized void setBy(Duration step) {
        start = start.plus(step);
        listeners.forEach(Runnable::run);
    }

    @Override
    public long nanoTime() {
        return elapsedNanos.get();
    }

    @Override
    public Instant now() {
        return start.plusNanos(elapsedNanos.get());
    }

    @Override
    public AutoCloseable onAdvance(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
