package dev.natsbroker.broker.jetstream.group;

import java.util.concurrent.atomic.LongAdder;

/** The commit latency of the blocks that this server has proposed. Thread-safe. */
public final class CommitTimes {

    private final LongAdder count = new LongAdder();
    private final LongAdder totalNanos = new LongAdder();

    void add(long nanos) {
        count.increment();
        totalNanos.add(nanos);
    }

    /** The number of blocks. */
    public long count() {
        return count.sum();
    }

    /** The total commit time. */
    public long totalNanos() {
        return totalNanos.sum();
    }
}
