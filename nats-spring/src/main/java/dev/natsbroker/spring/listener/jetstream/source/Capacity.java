package dev.natsbroker.spring.listener.jetstream.source;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * How many more messages a container can hold: up to its prefetch, and fewer of large ones, but always enough to occupy its handlers.
 *
 * <p>A fast listener would mostly wait for the server, above all for partitions, whose leaders are on other servers. The default prefetch therefore
 * {@linkplain #growUpTo grows} to as many messages as the handlers finish in 50 ms. A slower listener never takes more from other instances.
 *
 * <p>Thread-safe; of two sizes that partitions report at once, one may not count.
 */
public final class Capacity {
    private static final long HELD_BYTES = 32 << 20;

    /** About this many of the last messages make up the average size. */
    private static final int AVERAGED = 8;

    private static final int GROWN_MAX = 1000;
    private static final int GROWN_MAX_OF_PARTITIONS = 4000;

    /** The default prefetch. A request for so many is never cut for its bytes. */
    private static final int USUAL_REQUEST = 500;

    private final AtomicInteger held;
    private final int prefetch;
    private final long least;
    /** 0 unless the handler takes batches. */
    private final int batchSize;

    private volatile long averageBytes;
    private volatile int limit;
    private volatile @Nullable Growth growth;

    private record Growth(long max, HandlingRate rate) {}

    /**
     * Creates the capacity of a container.
     *
     * @param batchSize 0 unless its handler takes batches
     * @param held how many messages it holds
     */
    public Capacity(int prefetch, int concurrency, int batchSize, AtomicInteger held) {
        this.held = held;
        this.prefetch = prefetch;
        this.least = (long) concurrency * (batchSize > 0 ? batchSize : 2);
        this.batchSize = batchSize;
        this.limit = prefetch;
    }

    /** The most that a fast listener may hold of a consumer. If it gets stuck, another instance can still occupy its handlers. */
    public long grownMaxOf(long maxAckPending) {
        long forOthers = Math.max(maxAckPending / 10, least);
        return maxAckPending <= 0 ? GROWN_MAX : Math.min(GROWN_MAX, maxAckPending - forOthers);
    }

    /** The same for partitions. */
    public long grownMaxOfPartitions(int partitions) {
        return Math.min((long) partitions * prefetch, GROWN_MAX_OF_PARTITIONS);
    }

    /** Allows a fast listener to hold so many messages; no more than the prefetch ends the growth. */
    public void growUpTo(long max, long nowNanos) {
        Growth current = growth;
        if (current == null || current.max != max) {
            growth = max > prefetch ? new Growth(max, new HandlingRate(nowNanos)) : null;
            limit = requestMax();
        }
    }

    /** Notes that so many messages have arrived, with so many bytes in all. */
    void noteArrival(int messages, long bytes, long nowNanos) {
        long average = averageBytes;
        averageBytes = average + (bytes / messages - average) * Math.min(messages, AVERAGED) / AVERAGED;
        adapt(messages, nowNanos);
    }

    /** Called before a request, so that a listener that has become slow does not ask for as many as before. */
    void adapt(long nowNanos) {
        if (limit > prefetch) {
            adapt(0, nowNanos);
        }
    }

    private void adapt(int arrived, long nowNanos) {
        long allowed = prefetch;
        Growth current = growth;
        if (current != null) {
            current.rate.arrived(arrived, held.get(), nowNanos);
            allowed = Math.max(prefetch, Math.min(current.max, current.rate.perPeriod()));
        }
        int fitting = (int) Math.min(allowed, Math.max(least, HELD_BYTES / Math.max(1, averageBytes)));
        if (fitting != limit) {
            limit = fitting;
        }
    }

    /** How many messages to request with so many bytes. One that runs out of bytes keeps the next from overlapping with it. */
    long fittingInto(long bytes) {
        return Math.max(USUAL_REQUEST, bytes * 15 / 16 / Math.max(1, averageBytes));
    }

    /** A request does not grow with the capacity, because it would soon exceed its consumer's max ack pending. */
    int requestMax() {
        return Math.min(limit, prefetch);
    }

    /** Whether there are so many unused places that the handlers could run out of messages. */
    boolean isNeededByHandlers(int unused) {
        return unused > 0 && limit - unused < least;
    }

    /** Whether it holds less than a batch, as it can after it has shrunk. */
    boolean lacksBatch() {
        return held.get() < batchSize;
    }

    /** May be negative. */
    int free() {
        return limit - held.get();
    }

    /** The free capacity that justifies a request, which costs both sides as much as some hundred small messages. */
    public int threshold() {
        int half = limit / 2;
        if (batchSize == 0) {
            return Math.max(1, half);
        }
        // What is not requested yet must leave enough to fill a batch for each handler.
        long spare = Math.min(half, limit - least);
        return (int) Math.max(1, Math.max(Math.min(batchSize, half), spare - spare % batchSize));
    }
}
