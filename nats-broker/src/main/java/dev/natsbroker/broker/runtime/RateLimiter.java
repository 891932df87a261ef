package dev.natsbroker.broker.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Two token buckets, for messages and for bytes, that each hold the amount of one second. A caller takes its tokens even if they are not there
 * yet, and waits for them, so callers are served in turn. Thread-safe, without locks or allocation.
 */
public final class RateLimiter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Bucket messages;
    private final Bucket bytes;

    /** Creates full buckets; a rate that is not positive is unlimited. */
    public RateLimiter(long msgsPerSecond, long bytesPerSecond) {
        this.messages = new Bucket(msgsPerSecond);
        this.bytes = new Bucket(bytesPerSecond);
    }

    /** Takes the tokens for a message of {@code size} bytes; returns the nanoseconds until they are there, 0 if they are. */
    public long reserve(int size, long nowNanos) {
        return Math.max(messages.reserve(1, nowNanos), bytes.reserve(size, nowNanos));
    }

    /** The nanoseconds until all tokens that were taken are there. */
    public long backlogNanos(long nowNanos) {
        return Math.max(0, nanosUntilFull(nowNanos) - SECOND);
    }

    /** Whether it is in the state of a new limiter. */
    public boolean isFull(long nowNanos) {
        return nanosUntilFull(nowNanos) == 0;
    }

    private long nanosUntilFull(long now) {
        return Math.max(now, Math.max(messages.fullAt.get(), bytes.fullAt.get())) - now;
    }

    private static final class Bucket {
        private final long perSecond;
        private final AtomicLong fullAt = new AtomicLong(Long.MIN_VALUE);

        Bucket(long perSecond) {
            this.perSecond = perSecond;
        }

        long reserve(int tokens, long now) {
            if (perSecond <= 0) {
                return 0;
            }
            long cost = tokens * SECOND / perSecond;
            while (true) {
                long before = fullAt.get();
                long after = Math.max(before, now) + cost;
                if (fullAt.compareAndSet(before, after)) {
                    return Math.max(0, after - now - SECOND);
                }
            }
        }
    }
}
