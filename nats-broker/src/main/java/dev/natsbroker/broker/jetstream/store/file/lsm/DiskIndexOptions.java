package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.concurrent.ThreadLocalRandom;

/**
 * How much memory the subjects and message ids of all file streams may take, and how they are laid out on disk beyond that.
 *
 * @param memoryBytes the budget; see {@link IndexMemory}
 * @param pageBytes the size at which a page of a sorted run is closed
 * @param idsPerPart the number of message ids in one file
 * @param seed seeds the hash of keys; a secret seed prevents clients from choosing keys that collide
 */
public record DiskIndexOptions(long memoryBytes, int pageBytes, int idsPerPart, long seed) {

    private static final long MEMORY_MIN = 16 << 20;
    private static final long MEMORY_MAX = 256 << 20;

    /** A third of the heap and at most 256 MiB, pages of 4 KiB, and parts of 16,384 ids. */
    public static final DiskIndexOptions DEFAULT = new DiskIndexOptions(
            Math.max(MEMORY_MIN, Math.min(MEMORY_MAX, HeapPlan.KEY_INDEXES.limit())),
            4 << 10,
            1 << 14,
            ThreadLocalRandom.current().nextLong());
}
