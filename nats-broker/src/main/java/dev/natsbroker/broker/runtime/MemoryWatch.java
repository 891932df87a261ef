package dev.natsbroker.broker.runtime;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that memory ended: an {@link OutOfMemoryError} hits whoever asks next, so that the part that fails seldom is the cause, and
 * operators have to learn of it from the server as a whole. Thread-safe; noting one needs next to no memory.
 */
public final class MemoryWatch {
    /** How long the server does not count as well. */
    private static final Duration RECENT = Duration.ofMinutes(5);

    private record Failure(Instant time, Throwable cause) {}

    private final BrokerClock clock;
    private volatile @Nullable Failure last;

    public MemoryWatch(BrokerClock clock) {
        this.clock = clock;
    }

    /** Something has failed; returns whether it was for lack of memory. */
    public boolean note(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                last = new Failure(clock.now(), cause);
                return true;
            }
        }
        return false;
    }

    /** What operators have to know, or null if memory did not end recently. */
    public @Nullable String problem() {
        Failure failure = last;
        return failure == null || failure.time().plus(RECENT).isBefore(clock.now())
                ? null
                : "memory ran out at " + failure.time() + " (" + failure.cause().getMessage()
                        + "): give the JVM more (-Xmx), or lower the limits of memory streams and clients";
    }
}
