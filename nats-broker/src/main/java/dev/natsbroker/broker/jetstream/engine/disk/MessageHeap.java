package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ProcessMemory;

/**
 * Tracks and limits the Java heap used by memory streams. Counts the real footprint of messages, including their index entries, whereas
 * configured limits count only message bytes. Thread-safe.
 */
public final class MessageHeap {
    /** The heap that an idle server needs. */
    private static final long IDLE_BYTES = 16L << 20;

    private final HeapBudget.Share used;
    private final long max;

    MessageHeap(long max, HeapBudget budget) {
        this.used = budget.newShare();
        this.max = max;
    }

    /** The bytes of messages that fit into a heap of {@code heapBytes}, leaving headroom for the garbage collector and everything else. */
    static long maxOf(long heapBytes) {
        return Math.max(heapBytes / 4, heapBytes / 8 * 5 - IDLE_BYTES);
    }

    /** The budget for this JVM's heap. */
    public static MessageHeap ofProcess(HeapBudget budget) {
        return new MessageHeap(maxOf(ProcessMemory.heapMax()), budget);
    }

    /** Counts {@code bytes} more, or less if negative. */
    public void add(long bytes) {
        used.add(bytes);
    }

    /** Whether {@code bytes} more can be held. */
    public boolean hasSpaceFor(long bytes) {
        return used.held() + bytes <= max && used.admits(bytes);
    }

    long max() {
        return max;
    }
}
