package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;

/** Bounds the heap that the consumers of one account take for their copies of messages, however many they are. Thread-safe. */
public final class KeptMemory {
    private static final long BYTES_MAX = 64 << 20;

    private final HeapBudget.Share used;
    private final long max = Math.min(BYTES_MAX, HeapPlan.keptMessages());

    public KeptMemory(HeapBudget budget) {
        this.used = budget.newShare();
    }

    /** Whether one more copy fits. A single one always does. */
    public boolean hasRoomFor(long bytes) {
        long now = used.held();
        return now == 0 || now + bytes <= max;
    }

    /** Counts {@code bytes} more, or less. */
    public void add(long bytes) {
        used.add(bytes);
    }
}
