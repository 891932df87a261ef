package dev.natsbroker.broker.jetstream.engine.limits;

import dev.natsbroker.broker.runtime.BrokerClock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Tracks whether messages are being refused at one limit. Refusals with less than {@link #QUIET} between them are one period. Thread-safe. */
public final class Refusals {
    public static final Duration QUIET = Duration.ofMinutes(1);

    private final AtomicReference<@Nullable Instant> since = new AtomicReference<>();
    private volatile long lastNanos;

    /** Notes a refusal; returns whether it begins a period. */
    public boolean note(BrokerClock clock) {
        Instant before = since.get();
        boolean continues = since(clock) != null;
        lastNanos = clock.nanoTime();
        return !continues && since.compareAndSet(before, clock.now());
    }

    /** When the present period has begun; null if nothing was refused lately. */
    public @Nullable Instant since(BrokerClock clock) {
        Instant begun = since.get();
        return begun != null && clock.nanoTime() - lastNanos < QUIET.toNanos() ? begun : null;
    }
}
