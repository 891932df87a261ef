package dev.natsbroker.spring.listener.jetstream.source;

import java.time.Duration;

/** Measures how many messages a listener finishes in 50 ms. The result changes only when it is told of messages, or of none. Thread-safe. */
final class HandlingRate {
    static final Duration PERIOD = Duration.ofMillis(50);

    private final Object lock = new Object();
    private long startNanos;

    /** The messages that were held at the start of the period, and those that have arrived since. */
    private long taken;

    private volatile long perPeriod;

    HandlingRate(long nowNanos) {
        this.startNanos = nowNanos;
    }

    /** @param held the messages that the listener holds, without the new ones */
    void arrived(int messages, int held, long nowNanos) {
        synchronized (lock) {
            long elapsed = nowNanos - startNanos;
            if (elapsed >= PERIOD.toNanos()) {
                perPeriod = (taken - held) * PERIOD.toNanos() / elapsed;
                startNanos = nowNanos;
                taken = held;
            } else if (taken - held > perPeriod) {
                perPeriod = taken - held; // it has finished so many already
            }
            taken += messages;
        }
    }

    long perPeriod() {
        return perPeriod;
    }
}
