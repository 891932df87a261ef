package dev.natsbroker.broker.link;

import io.netty.buffer.ByteBufAllocator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A pool of an event loop's written chunks, for reuse in the next batch for its connections. Their memory is still in a CPU cache, and most batches
 * need neither the allocator nor new buffers. Any thread may take a chunk; only the loop returns them.
 */
final class SpareChunks {
    /** The maximum number of pooled chunks of each size except the largest. */
    private static final int KEPT_MAX = 8;

    private final ByteBufAllocator allocator;
    private final long largeMax;
    private final Kept small = new Kept();
    private final Kept medium = new Kept();
    private final Kept large = new Kept();

    /** The chunks of one size. The deque would have to count them each time. */
    private static final class Kept {
        final Deque<Chunk> chunks = new ConcurrentLinkedDeque<>();
        final AtomicInteger size = new AtomicInteger();

        @Nullable
        Chunk take() {
            Chunk chunk = chunks.pollLast();
            if (chunk != null) {
                size.decrementAndGet();
            }
            return chunk;
        }

        void add(Chunk chunk) {
            size.incrementAndGet();
            if (chunk.reclaim()) {
                chunks.addLast(chunk);
            } else {
                chunks.addFirst(chunk);
            }
        }
    }

    /** Keeps large chunks for the usual backlog of one busy receiver, but no more than {@code bytesMax} of them. */
    SpareChunks(ByteBufAllocator allocator, long bytesMax) {
        this.largeMax = Math.min(bytesMax, Backlog.SOFT_PENDING) / Chunk.LARGE_CAPACITY;
        this.allocator = allocator;
    }

    /** An empty chunk of this capacity. */
    Chunk take(int capacity) {
        Kept kept = keptOf(capacity);
        Chunk spare = kept == null ? null : kept.take();
        if (spare != null && spare.reclaim()) {
            return spare;
        }
        Chunk.release(spare);
        return Chunk.allocate(allocator, capacity);
    }

    /** Takes back chunks that were {@linkplain Chunk#lend lent}. Those that a socket still holds are used last, if it has sent them by then. */
    void takeBack(@Nullable Chunk chunks) {
        Chunk chunk = chunks;
        while (chunk != null) {
            Chunk next = chunk.next;
            chunk.next = null;
            Kept kept = keptOf(chunk.capacity());
            if (kept == null || kept.size.get() >= (chunk.capacity() == Chunk.LARGE_CAPACITY ? largeMax : KEPT_MAX)) {
                Chunk.release(chunk);
            } else {
                kept.add(chunk);
            }
            chunk = next;
        }
    }

    private @Nullable Kept keptOf(int capacity) {
        return switch (capacity) {
            case Chunk.SMALL_CAPACITY -> small;
            case Chunk.MEDIUM_CAPACITY -> medium;
            case Chunk.LARGE_CAPACITY -> large;
            default -> null;
        };
    }

    /** Frees the memory; the loop has terminated. */
    void discard() {
        for (Kept kept : List.of(small, medium, large)) {
            for (Chunk chunk = kept.take(); chunk != null; chunk = kept.take()) {
                Chunk.release(chunk);
            }
        }
    }
}
