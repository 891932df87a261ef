package dev.natsbroker.app.process;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Returns heap memory to the operating system when the process is idle. A collector collects the old generation only when that fills
 * up, so after a peak of load most resident memory would remain garbage indefinitely. A collection while idle delays no client. Owned by the
 * main thread, which calls {@link #look} periodically.
 */
public final class IdleHeap {
    /** The interval between checks. */
    public static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Number of consecutive checks that must find the process idle. Stores release their memory in that time. */
    static final int QUIET_LOOKS = 3;
    /** The process is idle if it uses less CPU time than this between two checks: one percent. */
    static final Duration QUIET = Duration.ofNanos(INTERVAL.toNanos() / 100);
    /** Minimum amount of garbage that is worth a collection. */
    static final long WORTH_BYTES = 32 << 20;

    private final LongSupplier usedBytes;
    private final LongSupplier heapBytes;
    private final LongSupplier processorNanos;
    private final Runnable collection;
    /** Heap in use after the last collection. Initially zero, since startup can leave a lot of garbage. */
    private long liveBytes;

    /** The size of the heap after the last collection, or at the start. */
    private long shrunkBytes;

    private long lastNanos;
    private int quietLooks;

    /**
     * @param usedBytes the used heap, including garbage
     * @param heapBytes the size of the heap, including its free part
     * @param processorNanos the CPU time of the process so far
     * @param collection collects all garbage before it returns
     */
    IdleHeap(LongSupplier usedBytes, LongSupplier heapBytes, LongSupplier processorNanos, Runnable collection) {
        this.usedBytes = usedBytes;
        this.heapBytes = heapBytes;
        this.shrunkBytes = heapBytes.getAsLong();
        this.processorNanos = processorNanos;
        this.collection = collection;
        this.lastNanos = processorNanos.getAsLong();
    }

    /** Creates an instance for the heap of this process. */
    public static IdleHeap ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        ProcessHandle process = ProcessHandle.current();
        return new IdleHeap(
                () -> runtime.totalMemory() - runtime.freeMemory(),
                runtime::totalMemory,
                () -> process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos(),
                Boolean.getBoolean(ShrinkingCollection.PROPERTY) ? new ShrinkingCollection() : System::gc);
    }

    /** Runs a collection if the process has been idle long enough and its garbage or its heap has grown enough since the last one. */
    public void look() {
        long nanos = processorNanos.getAsLong();
        quietLooks = nanos - lastNanos < QUIET.toNanos() ? quietLooks + 1 : 0;
        lastNanos = nanos;
        if (quietLooks >= QUIET_LOOKS && (hasMuchGarbage() || hasGrown())) {
            collection.run();
            liveBytes = usedBytes.getAsLong();
            shrunkBytes = heapBytes.getAsLong();
            lastNanos = processorNanos.getAsLong();
        }
    }

    private boolean hasMuchGarbage() {
        return usedBytes.getAsLong() - liveBytes > Math.max(WORTH_BYTES, liveBytes / 2);
    }

    /** A collection under load may have removed the garbage, and left the heap at its peak. */
    private boolean hasGrown() {
        return heapBytes.getAsLong() - shrunkBytes > WORTH_BYTES;
    }
}
