package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;

/** Limits the number of TLS handshakes per second, and logs once a second how many it rejected. Thread-safe. */
final class HandshakeLimiter {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long limit;
    private final BrokerClock clock;
    private final ServerLog log;
    /** Acquired once for each TLS connection. */
    private final Object lock = new Object();

    private long begun;
    private long refused;
    private long secondStart;

    /** @param limit handshakes per second; 0 for no limit */
    HandshakeLimiter(long limit, BrokerClock clock, ServerLog log) {
        this.limit = limit;
        this.clock = clock;
        this.log = log;
        this.secondStart = clock.nanoTime() - SECOND_NANOS;
    }

    /**
     * Whether one more handshake may begin now.
     *
     * @param timers the caller's timers, which schedule the log line
     */
    boolean admit(Timers timers) {
        if (limit <= 0) {
            return true;
        }
        synchronized (lock) {
            long now = clock.nanoTime();
            if (now - secondStart >= SECOND_NANOS) {
                secondStart = now;
                begun = 0;
            }
            if (begun < limit) {
                begun++;
                return true;
            }
            if (refused++ == 0) {
                timers.after(SECOND_NANOS, this::report);
            }
            return false;
        }
    }

    private void report() {
        long count;
        synchronized (lock) {
            count = refused;
            refused = 0;
        }
        log.warn("Rejected " + count + " connections due to TLS rate limiting");
    }
}
