package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;

/**
 * Tracks and limits the Java heap used by memory streams. Counts the real footprint of messages, including their index entries, whereas
 * configured limits count only message bytes. Thread-safe.
 */
public final class MessageHeap {
    private final HeapBudget.Share used;
    private final long max;

    MessageHeap(long max, HeapBudget budget) {
        this.used = budget.newShare();
        this.max = max;
    }

    /** The budget for this JVM's heap. */
    public static MessageHeap ofProcess(HeapBudget budget) {
        return new MessageHeap(HeapPlan.memoryStreams(), budget);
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
