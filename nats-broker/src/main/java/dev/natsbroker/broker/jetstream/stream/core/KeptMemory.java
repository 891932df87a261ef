package dev.natsbroker.broker.jetstream.stream.core;

import java.util.concurrent.atomic.AtomicLong;

/** Bounds the heap that the consumers of one account take for their copies of messages, however many they are. Thread-safe. */
public final class KeptMemory {
    private static final long BYTES_MAX = 64 << 20;
    private static final int SHARE_OF_HEAP = 16;

    private final AtomicLong used = new AtomicLong();
    private final long max = Math.min(BYTES_MAX, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);

    /** Whether one more copy fits. A single one always does. */
    public boolean hasRoomFor(long bytes) {
        long now = used.get();
        return now == 0 || now + bytes <= max;
    }

    /** Counts {@code bytes} more, or less. */
    public void add(long bytes) {
        used.addAndGet(bytes);
    }
}
