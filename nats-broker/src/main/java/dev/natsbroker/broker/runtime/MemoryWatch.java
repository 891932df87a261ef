package dev.natsbroker.broker.runtime;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Records that the JVM ran out of memory. An {@link OutOfMemoryError} hits whichever code allocates next, so the failing component is rarely
 * the cause, and the condition must be reported for the whole server. Thread-safe; recording allocates almost nothing.
 */
public final class MemoryWatch {
    /** How long the server is reported as unhealthy afterward. */
    private static final Duration RECENT = Duration.ofMinutes(5);

    private record Failure(Instant time, Throwable cause) {}

    private final BrokerClock clock;
    private final HeapBudget budget = HeapBudget.ofProcess();
    private volatile @Nullable Failure last;

    public MemoryWatch(BrokerClock clock) {
        this.clock = clock;
    }

    /** Records a failure; returns whether it was caused by lack of memory. */
    public boolean note(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                last = new Failure(clock.now(), cause);
                return true;
            }
        }
        return false;
    }

    /** A message for operators, or null if the JVM has not run out of memory recently. */
    public @Nullable String trouble() {
        Failure failure = last;
        return failure == null || failure.time().plus(RECENT).isBefore(clock.now())
                ? null
                : "memory ran out at " + failure.time() + " (" + failure.cause().getMessage()
                        + "): increase the heap (-Xmx), or lower the limits of memory streams and clients";
    }

    /** The budget that keeps clients from using up the heap. */
    public HeapBudget budget() {
        return budget;
    }
}
