package dev.natsbroker.broker.link;

import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pool of an event loop's written chunks, for reuse in its next batch. Their memory is still in the CPU cache, and most batches need neither
 * the allocator nor new objects. Owned by the loop.
 */
final class SpareChunks {
    /** The maximum number of pooled chunks of each size except the largest. */
    private static final int KEPT_MAX = 8;

    private final ByteBufAllocator allocator;
    private final long largeMax;
    private final Deque<Chunk> small = new ArrayDeque<>();
    private final Deque<Chunk> medium = new ArrayDeque<>();
    private final Deque<Chunk> large = new ArrayDeque<>();

    /** Keeps large chunks for the usual backlog of one busy receiver, but no more than {@code bytesMax} of them. */
    SpareChunks(ByteBufAllocator allocator, long bytesMax) {
        this.largeMax = Math.min(bytesMax, Backlog.SOFT_PENDING) / Chunk.LARGE_CAPACITY;
        this.allocator = allocator;
    }

    /** An empty chunk of this capacity. */
    Chunk take(int capacity) {
        Deque<Chunk> kept = keptOf(capacity);
        Chunk spare = kept == null ? null : kept.pollLast();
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
            Deque<Chunk> kept = keptOf(chunk.capacity());
            if (kept == null || kept.size() >= (chunk.capacity() == Chunk.LARGE_CAPACITY ? largeMax : KEPT_MAX)) {
                Chunk.release(chunk);
            } else if (chunk.reclaim()) {
                kept.addLast(chunk);
            } else {
                kept.addFirst(chunk);
            }
            chunk = next;
        }
    }

    private @Nullable Deque<Chunk> keptOf(int capacity) {
        return switch (capacity) {
            case Chunk.SMALL_CAPACITY -> small;
            case Chunk.MEDIUM_CAPACITY -> medium;
            case Chunk.LARGE_CAPACITY -> large;
            default -> null;
        };
    }

    /** Frees the memory; the loop has terminated. */
    void discard() {
        for (Deque<Chunk> kept : List.of(small, medium, large)) {
            kept.forEach(Chunk::release);
            kept.clear();
        }
    }
}
