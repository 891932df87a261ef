package dev.natsbroker.broker.vitals;

import dev.natsbroker.broker.runtime.ProcessMemory;
import dev.natsbroker.broker.runtime.Timers;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What garbage collections leave in the heap. Sampled by one thread; any may read. */
public final class HeapUse {
    /** Above what {@code HeapBudget} admits. */
    private static final double FULL_SHARE = 0.85;

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A collector that works in steps leaves much garbage after the first. */
    private static final int FULL_SAMPLES = 4;

    private final long maxBytes;
    private final LongSupplier usedBytes;
    private final LongSupplier collectedBytes;
    private int fullSamples;
    private volatile boolean isFull;

    /**
     * @param usedBytes the heap in use, with its garbage
     * @param collectedBytes the heap that was in use after the last collection
     */
    public HeapUse(long maxBytes, LongSupplier usedBytes, LongSupplier collectedBytes) {
        this.maxBytes = maxBytes;
        this.usedBytes = usedBytes;
        this.collectedBytes = collectedBytes;
    }

    /** That of this JVM, which includes an application that embeds the broker. */
    public static HeapUse ofProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new HeapUse(
                ProcessMemory.heapMax(),
                () -> runtime.totalMemory() - runtime.freeMemory(),
                HeapUse::collectedOfProcess);
    }

    /** Looked up once, and not before it is needed, because that is slow. */
    private static final class Pools {
        static final List<MemoryPoolMXBean> ALL = ManagementFactory.getMemoryPoolMXBeans();
    }

    private static long collectedOfProcess() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : Pools.ALL) {
            MemoryUsage collected = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
            if (collected != null) {
                // Only the old generation has thresholds. Until it is first collected, it holds what has survived the
                // young one.
                boolean isUncollected = collected.getUsed() == 0 && pool.isUsageThresholdSupported();
                bytes += (isUncollected ? pool.getUsage() : collected).getUsed();
            }
        }
        return bytes;
    }

    /** Samples from now on; called on the thread of {@code timers}. */
    public void watch(Timers timers) {
        timers.after(SAMPLE_NANOS, () -> watch(timers));
        double full = FULL_SHARE * maxBytes;
        boolean isAbove = usedBytes.getAsLong() >= full && collectedBytes.getAsLong() >= full;
        fullSamples = isAbove ? fullSamples + 1 : 0;
        isFull = fullSamples >= FULL_SAMPLES;
    }

    /** The bytes in use after the last collection. */
    public long liveBytes() {
        return Math.min(usedBytes.getAsLong(), collectedBytes.getAsLong());
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** Whether collections have freed little for some time. */
    public boolean isFull() {
        return isFull;
    }
}
