package dev.natsbroker.spring.core;

import java.time.Duration;

/**
 * How many asynchronous publishes may be pending: as many as were lately acknowledged in 100 ms, within bounds. So a fast stream is kept busy
 * while it syncs, and the messages for a slow one do not time out in its backlog. Not thread-safe.
 */
final class PublishWindow {
    static final int MIN = PublishQueue.MESSAGES_MAX;
    static final int MAX = 16 * MIN;

    private static final long PERIOD = Duration.ofMillis(100).toNanos();

    private long periodStart;
    private long acknowledged;
    private int size = MIN;

    PublishWindow(long now) {
        this.periodStart = now;
    }

    void acknowledged(int messages) {
        acknowledged += messages;
    }

    int size(long now) {
        long elapsed = now - periodStart;
        if (elapsed >= PERIOD) {
            size = (int) Math.max(MIN, Math.min(MAX, acknowledged * (double) PERIOD / elapsed));
            periodStart = now;
            acknowledged = 0;
        }
        return size;
    }
}
