package dev.natsbroker.broker.jetstream.group;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Adapts the size of the pages requested from one server. Pages share the link with heartbeats, logs and client messages, which queue behind
 * them, so pages grow only while their latency stays close to the fastest response so far. Owned by the group's lane.
 */
final class PageSize {
    private static final int BYTES_MIN = 32 << 10;
    private static final int BYTES_MAX = 1 << 20;
    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(3);

    /** A page has one message at least, however large that is. */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(96);

    private int bytes = 2 * BYTES_MIN;
    private long quickestNanos = Long.MAX_VALUE;
    private Duration timeout = TIMEOUT_MIN;

    int bytes() {
        return bytes;
    }

    Duration timeout() {
        return timeout;
    }

    void answered(int length, long nanos) {
        quickestNanos = Math.min(quickestNanos, nanos);
        long delay = nanos - quickestNanos;
        if (delay > DELAY_NANOS_MAX) {
            bytes = Math.max(BYTES_MIN, bytes / 2);
        } else if (delay < DELAY_NANOS_MAX / 2 && length >= bytes) {
            bytes = Math.min(BYTES_MAX, bytes * 2);
        }
        if (length >= bytes && nanos < timeout.toNanos() / 8 && timeout.compareTo(TIMEOUT_MIN) > 0) {
            timeout = timeout.dividedBy(2);
        }
    }

    void failed(long nanos) {
        if (nanos >= timeout.toNanos()) {
            bytes = BYTES_MIN;
            timeout = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout.multipliedBy(2) : timeout;
        }
    }
}
