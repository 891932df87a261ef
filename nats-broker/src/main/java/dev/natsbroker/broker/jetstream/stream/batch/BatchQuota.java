package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.config.JetStreamBatchOptions;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The server-wide limits on the number and memory of open batches. Thread-safe. */
public final class BatchQuota {
    private static final int FAST_PER_STREAM = 1_000;
    private static final int FAST_TOTAL = 50_000;

    private final AtomicInteger atomicBatches = new AtomicInteger();
    private final AtomicInteger fastBatches = new AtomicInteger();
    private final AtomicLong stagedBytes = new AtomicLong();
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.ATOMIC_BATCHES, stagedBytes::get);
    private final long stagedBytesMax;
    private volatile JetStreamBatchOptions options;

    /** Creates a quota with the limits of the configuration. */
    public BatchQuota(JetStreamBatchOptions options) {
        this(options, HeapPlan.ATOMIC_BATCHES.limit());
    }

    BatchQuota(JetStreamBatchOptions options, long stagedBytesMax) {
        this.options = options;
        this.stagedBytesMax = stagedBytesMax;
    }

    /** Makes it share the heap with the other uses of {@code budget}. */
    public void countIn(HeapBudget budget) {
        allowance.countIn(budget);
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
        long staged = stagedBytes.addAndGet(bytes);
        if (staged > stagedBytesMax || !allowance.allows(staged)) {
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
