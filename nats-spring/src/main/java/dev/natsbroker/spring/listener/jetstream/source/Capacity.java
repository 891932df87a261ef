package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Message;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * How many more messages a container can hold: up to its prefetch or what the {@link PrefetchRule} allows, and fewer of large ones, but always enough
 * to occupy its handlers. Thread-safe; of two sizes that partitions report at once, one may not count.
 */
public final class Capacity {
    /** About this many of the last messages make up the average size. */
    private static final int AVERAGED = 8;

    /** A request for so many is never cut for its bytes. */
    private static final int USUAL_REQUEST = 500;

    private final AtomicInteger held;
    private final int prefetch;
    private final long least;
    /** 0 unless the handler takes batches. */
    private final int batchSize;

    private final PrefetchRule rule;
    private final @Nullable HandlingRate rate;
    private volatile long averageBytes;
    private volatile long maxAckPending;
    private volatile int limit;
    private volatile int ceiling = Integer.MAX_VALUE;
    private volatile boolean mayTakeBack;
    private volatile boolean takesBack;

    /**
     * @param held how many messages the container holds
     * @param rate null if the application has set the prefetch; else the rule replaces it
     */
    public Capacity(int prefetch, int concurrency, int batchSize, AtomicInteger held, @Nullable HandlingRate rate) {
        this.held = held;
        this.prefetch = prefetch;
        this.batchSize = batchSize;
        this.rule = new PrefetchRule(concurrency, Math.max(1, batchSize));
        this.rate = rate;
        this.least = rate != null || batchSize > 0 ? rule.least() : 2L * concurrency;
        this.limit = rate != null ? rule.least() : prefetch;
    }

    /** Sets the sum of all the listener's consumers; 0 for no limit. */
    public void setMaxAckPending(long sum) {
        maxAckPending = sum;
    }

    /** Keeps the rule within the fixed prefetch, for a listener that can neither return what it holds nor extend its ack wait. */
    public void holdAtMostPrefetch() {
        ceiling = prefetch;
    }

    /**
     * Called when a source opens. A server redelivers in the order of the naks, so a listener that took only some of the returned messages would
     * put those behind the others when it stops again. One that keeps the order therefore takes them all, until a new message arrives.
     */
    void beginToTakeBack() {
        mayTakeBack = rate != null && rule.threads() == 1;
    }

    /** Called with the last message of each arrival, before {@link #noteArrival}. */
    void noteLast(Message message) {
        if (mayTakeBack && message.isJetStream()) {
            takesBack = PackedMessage.deliveriesOf(message) > 1;
            mayTakeBack = takesBack;
        }
    }

    /** Notes that so many messages have arrived, with so many bytes in all, before the container holds them. */
    void noteArrival(int messages, long bytes, long nowNanos) {
        long average = averageBytes;
        averageBytes = average + (bytes / messages - average) * Math.min(messages, AVERAGED) / AVERAGED;
        adapt(messages, nowNanos);
    }

    /** Called before a request, and when the container has finished all that it held. */
    public void adapt(long nowNanos) {
        adapt(0, nowNanos);
    }

    private void adapt(int arriving, long nowNanos) {
        int now = held.get();
        long returned = takesBack ? 2L * (now + arriving) : 0;
        int fitting = rate != null
                ? rule.limit(
                        Math.min(ceiling, Math.max(returned, rate.measure(now > 0, nowNanos))),
                        maxAckPending,
                        averageBytes)
                : (int) Math.min(prefetch, Math.max(least, PrefetchRule.BYTES_MAX / Math.max(1, averageBytes)));
        if (fitting != limit) {
            limit = fitting;
        }
    }

    /** How many messages to request with so many bytes. One that runs out of bytes keeps the next from overlapping with it. */
    long fittingInto(long bytes) {
        return Math.max(USUAL_REQUEST, bytes * 15 / 16 / Math.max(1, averageBytes));
    }

    int limit() {
        return limit;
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
            // By default, no thread waits for the others to finish.
            return (int) Math.max(1, rate == null ? half : Math.min(half, limit - least));
        }
        // What is not requested yet must leave enough to fill a batch for each handler.
        long spare = Math.min(half, limit - least);
        return (int) Math.max(1, Math.max(Math.min(batchSize, half), spare - spare % batchSize));
    }
}
