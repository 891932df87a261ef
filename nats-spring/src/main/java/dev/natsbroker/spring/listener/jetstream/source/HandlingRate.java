package dev.natsbroker.spring.listener.jetstream.source;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures how many messages a listener finishes in a second of work. Time in which it holds nothing does not count, so neither a distant server nor
 * an idle stream lowers the rate. A part of a second is not extrapolated, so a few quick messages raise it only by their number. Thread-safe.
 */
public final class HandlingRate {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final LongAdder finished;
    private long lastNanos;
    private long lastFinished;
    private long workedNanos;
    private long count;
    private long perSecond;

    public HandlingRate(LongAdder finished, long nowNanos) {
        this.finished = finished;
        this.lastNanos = nowNanos;
        this.lastFinished = finished.sum();
    }

    /** Returns the rate. Must be called before the listener gets messages, and when it has finished the last one. */
    synchronized long measure(boolean holdsAny, long nowNanos) {
        long more = finished.sum() - lastFinished;
        long passed = Math.max(0, nowNanos - lastNanos);
        lastFinished += more;
        lastNanos += passed;
        count += more;
        workedNanos += holdsAny || more > 0 ? passed : 0;
        perSecond = workedNanos < SECOND ? Math.max(perSecond, count) : count * SECOND / workedNanos;
        // Messages that are finished together count against all the time that they took.
        if (workedNanos >= SECOND && count > 0) {
            workedNanos = 0;
            count = 0;
        }
        return perSecond;
    }
}
