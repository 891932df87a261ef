package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.runtime.ProcessMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the Java heap that memory streams take, and may take. What counts here is what messages really need, with their places
 * in indexes: the limits of configurations count bytes of messages alone. Thread-safe.
 */
public final class MessageHeap {
    /** What a server needs that does nothing. */
    private static final long IDLE_BYTES = 16L << 20;

    private final AtomicLong used = new AtomicLong();
    private final long max;

    MessageHeap(long max) {
        this.max = max;
    }

    /** What a heap of {@code heapBytes} can hold of messages: collectors need space beside what lives, and so does everything else. */
    static long maxOf(long heapBytes) {
        return Math.max(heapBytes / 4, heapBytes / 8 * 5 - IDLE_BYTES);
    }

    /** The part of this JVM's heap. */
    public static MessageHeap ofProcess() {
        return new MessageHeap(maxOf(ProcessMemory.heapMax()));
    }

    /** Counts {@code bytes} more, or less if negative. */
    public void add(long bytes) {
        used.addAndGet(bytes);
    }

    /** Whether {@code bytes} more can be held. */
    public boolean hasSpaceFor(long bytes) {
        return used.get() + bytes <= max;
    }

    long max() {
        return max;
    }
}
