package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the pages that sorted runs keep in memory. A run has a slot for each page, so that a hit needs neither a lookup nor a lock; this class
 * only clears the slots again, oldest first. Thread-safe: pages never change, so any lane may clear the slot of another.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock
final class PageCache {

    /** A full cache admits one in this many pages. Hot pages get in soon, and uniformly random reads create little garbage. */
    private static final int ADMISSION = 8;

    private record Cached(Object run, byte[] @Nullable [] slots, int slot, int bytes) {}

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Cached> cached = new ArrayDeque<>();
    private volatile long bytes;
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.KEY_INDEXES, () -> bytes);

    PageCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Makes it share the heap with the other uses of {@code budget}. */
    void countIn(HeapBudget budget) {
        allowance.countIn(budget);
    }

    /**
     * Offers a page that was just read; a copy of it may be put into the slot. It is left out rather than wait for another lane.
     *
     * @param misses how many pages the run has offered
     */
    void offer(Object run, int misses, byte[] @Nullable [] slots, int slot, byte[] page, int length) {
        if (length <= bytesMax && (bytes + length <= bytesMax || misses % ADMISSION == 0)) {
            admit(new Cached(run, slots, slot, length), Arrays.copyOf(page, length));
        }
    }

    private void admit(Cached page, byte[] content) {
        if (lock.tryLock()) {
            try {
                evictDownTo(Math.max(0, Math.min(bytesMax, allowance.room()) - page.bytes()));
                page.slots()[page.slot()] = content;
                cached.add(page);
                bytes += page.bytes();
            } finally {
                lock.unlock();
            }
        }
    }

    private void evictDownTo(long wanted) {
        while (bytes > wanted) {
            evict(cached.remove());
        }
    }

    private void evict(Cached page) {
        page.slots()[page.slot()] = null;
        bytes -= page.bytes();
    }

    /** Evicts the pages of a run. */
    void forget(Object run) {
        lock.lock();
        try {
            cached.stream().filter(page -> page.run() == run).forEach(this::evict);
            cached.removeIf(page -> page.run() == run);
        } finally {
            lock.unlock();
        }
    }

    long usedBytes() {
        return bytes;
    }
}
