package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.config.JetStreamBatchOptions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The server-wide limits on the number and memory of open batches. Thread-safe. */
public final class BatchQuota {
    private static final int FAST_PER_STREAM = 1_000;
    private static final int FAST_TOTAL = 50_000;

    /** Staged messages may use this fraction (one nth) of the heap. */
    private static final int HEAP_PART = 8;

    private final AtomicInteger atomicBatches = new AtomicInteger();
    private final AtomicInteger fastBatches = new AtomicInteger();
    private final AtomicLong stagedBytes = new AtomicLong();
    private final long stagedBytesMax;
    private volatile JetStreamBatchOptions options;

    /** Creates a quota with the limits of the configuration. */
    public BatchQuota(JetStreamBatchOptions options) {
        this(options, Runtime.getRuntime().maxMemory() / HEAP_PART);
    }

    BatchQuota(JetStreamBatchOptions options, long stagedBytesMax) {
        this.options = options;
        this.stagedBytesMax = stagedBytesMax;
    }

    /** Applies new limits; open batches continue. */
    public void limit(JetStreamBatchOptions limits) {
        this.options = limits;
    }

    int maxMessages() {
        return options.maxMessages();
    }

    long timeoutNanos() {
        return options.timeout().toNanos();
    }

    /** Tries to open an atomic batch in addition to {@code ofStream} others of its stream. Must be paired with {@link #closeAtomic}. */
    boolean openAtomic(int ofStream) {
        return ofStream < options.maxInflightPerStream() && open(atomicBatches, options.maxInflightTotal());
    }

    void closeAtomic() {
        atomicBatches.decrementAndGet();
    }

    /** Like {@link #openAtomic} for fast batches, whose limits are higher unless configured. */
    boolean openFast(int ofStream) {
        JetStreamBatchOptions now = options;
        JetStreamBatchOptions defaults = JetStreamBatchOptions.defaults();
        boolean perStream = now.maxInflightPerStream() != defaults.maxInflightPerStream();
        boolean total = now.maxInflightTotal() != defaults.maxInflightTotal();
        return ofStream < (perStream ? now.maxInflightPerStream() : FAST_PER_STREAM)
                && open(fastBatches, total ? now.maxInflightTotal() : FAST_TOTAL);
    }

    void closeFast() {
        fastBatches.decrementAndGet();
    }

    private static boolean open(AtomicInteger batches, int max) {
        if (batches.incrementAndGet() > max) {
            batches.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Tries to reserve {@code bytes} for staging. Must be paired with {@link #release}. */
    boolean reserve(long bytes) {
        if (stagedBytes.addAndGet(bytes) > stagedBytesMax) {
            stagedBytes.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    void release(long bytes) {
        stagedBytes.addAndGet(-bytes);
    }

    /** How many batches are open. */
    int open() {
        return atomicBatches.get() + fastBatches.get();
    }

    long stagedBytes() {
        return stagedBytes.get();
    }
}
