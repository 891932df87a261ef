package dev.natsbroker.broker.runtime;

import java.time.Instant;
import org.apiguardian.api.API;

/**
 * The broker's only source of time. All timers of a broker (pings, timeouts, expiry) use it, so that a test can advance time instead of
 * sleeping. Implementations are thread-safe.
 *
 * <p>The wall clock may jump forward or back at any moment, because of NTP, an operator or a dead battery. Durations are therefore measured
 * with {@link #nanoTime}. If a duration starts at a stored timestamp, {@link ClockWatch} reports by how much to adjust that timestamp. Timers
 * for a wall-clock time poll the clock ({@link Timers#towards}).
 */
@API(status = API.Status.STABLE)
public interface BrokerClock {
    /** A monotonic reading in nanoseconds; only differences are meaningful. */
    long nanoTime();

    /** The wall-clock time. */
    Instant now();

    /** The wall-clock time in nanoseconds since 1970. */
    default long epochNanos() {
        Instant now = now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }

    /**
     * Registers {@code listener} to be called, on any thread, after time was advanced manually. A clock that advances by itself never calls
     * it.
     *
     * @return a handle that unregisters the listener
     */
    default AutoCloseable onAdvance(Runnable listener) {
        return () -> {};
    }

    /** The system's clock. */
    static BrokerClock system() {
        return SystemClock.INSTANCE;
    }
}
