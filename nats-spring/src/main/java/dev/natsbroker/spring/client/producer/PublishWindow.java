package dev.natsbroker.spring.client.producer;

import java.time.Duration;

/**
 * How many asynchronous publishes may be pending: twice as many as were acknowledged in 100 ms, within bounds. So a fast stream is kept busy
 * while it syncs, and the messages for a slow one do not time out in its backlog. It grows at once, and halves at most every 100 ms, since a slow
 * sync is no reason to send less afterwards. Not thread-safe.
 */
final class PublishWindow {
    static final int MIN = PublishLedger.MESSAGES_MAX;

    /** Lasts for 20 ms at full speed. With more, the pending messages no longer fit into the processor's caches. */
    static final int MAX = 4 * MIN;

    /** Each partition commits by itself, and needs messages of its own meanwhile. Beyond so many, a larger window gains nothing. */
    private static final int PARTITIONS_MAX = 4;

    private static final long PERIOD = Duration.ofMillis(100).toNanos();

    private long periodStart;
    private long acknowledged;
    private int size = MIN;

    /** The most partitions that a message of this period, and one of the last, was divided among. */
    private int partitions = 1;

    private int lastPartitions = 1;

    PublishWindow(long now) {
        this.periodStart = now;
    }

    void acknowledged(int messages) {
        acknowledged += messages;
    }

    /** Notes a publish to a stream with so many partitions. All streams share the larger window, so that none waits for the others. */
    void dividedAmong(int count) {
        partitions = Math.max(partitions, Math.min(count, PARTITIONS_MAX));
    }

    int size(long now) {
        long periods = (now - periodStart) / PERIOD;
        if (periods > 0) {
            size = bounded(Math.max(size >> Math.min(periods, Integer.SIZE - 1), 2 * acknowledged / periods));
            periodStart = now;
            acknowledged = 0;
            lastPartitions = partitions;
            partitions = 1;
        }
        return Math.max(size, bounded(2 * acknowledged));
    }

    private int bounded(long messages) {
        return (int) Math.max(MIN, Math.min(MAX * Math.max(partitions, lastPartitions), messages));
    }
}
