package dev.natsbroker.broker.link;

import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of an event loop that a socket took at once, for its next batch. Their memory is still in the processor's cache, and most
 * batches need neither the allocator nor new objects. Owned by the loop.
 */
final class SpareChunks {
    /** Of each size; the large ones hold what the largest read brings for one receiver. */
private static final int KEPT_MAX = 20;

    private final ByteBufAllocator allocator;
    private final Deque<Chunk> small = new ArrayDeque<>();
    private final Deque<Chunk> medium = new ArrayDeque<>();
    private final Deque<Chunk> large = new ArrayDeque<>();

    SpareChunks(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** An empty chunk of this capacity. */
    Chunk take(int capacity) {
        Deque<Chunk> kept = keptOf(capacity);
        Chunk spare = kept == null ? null : kept.pollLast();
        return spare == null ? Chunk.allocate(allocator, capacity) : spare;
    }

    /** Takes back chunks that were {@linkplain Chunk#lend lent}. Those that the socket still holds become its own. */
    void takeBack(@Nullable Chunk chunks) {
        Chunk chunk = chunks;
        while (chunk != null) {
            Chunk next = chunk.next;
            chunk.next = null;
            Deque<Chunk> kept = keptOf(chunk.capacity());
            if (kept != null && kept.size() < KEPT_MAX && chunk.reclaim()) {
                kept.addLast(chunk);
            } else {
                Chunk.release(chunk);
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

    /** Frees the memory; the loop has ended. */
    void discard() {
        for (Deque<Chunk> kept : List.of(small, medium, large)) {
            kept.forEach(Chunk::release);
            kept.clear();
        }
    }
}
