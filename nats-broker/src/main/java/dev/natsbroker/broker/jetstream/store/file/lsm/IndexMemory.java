package dev.natsbroker.broker.jetstream.store.file.lsm;

import dev.natsbroker.broker.disk.SideBySide;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that the subjects and message ids of all file streams share. One half caches pages of sorted runs. The other half is for the tables
 * of small streams, and for the memtables of large ones. Thread-safe.
 */
public final class IndexMemory {

    /** One stream's table may take this fraction (one nth) of the budget. */
    private static final int TABLE_SHARE = 8;

    private static final int MEMTABLE_SHARE = 32;

    /** Less than this fraction is not worth a file, even if the budget is exceeded. */
    private static final int LEAST_SHARE = 256;

    private static final int REWRITE_BYTES_MAX = 24 << 20;

    private final Semaphore rewriteBytes = new Semaphore(REWRITE_BYTES_MAX, true);
    private final DiskIndexOptions options;
    private final PageCache pages;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong segmentBytes = new AtomicLong();
    private final long segmentBytesMax = HeapPlan.SEGMENT_INDEXES.limit();
    private final HeapAllowance ofTables = new HeapAllowance(HeapPlan.KEY_INDEXES, usedBytes::get);
    private final HeapAllowance ofSegments = new HeapAllowance(HeapPlan.SEGMENT_INDEXES, segmentBytes::get);

    public IndexMemory(DiskIndexOptions options) {
        this.options = options;
        this.pages = new PageCache(options.memoryBytes() / 2);
    }

    /** Makes it share the heap with the other uses of {@code budget}. */
    public void countIn(HeapBudget budget) {
        ofTables.countIn(budget);
        ofSegments.countIn(budget);
        pages.countIn(budget);
    }

    public DiskIndexOptions options() {
        return options;
    }

    /** The bytes of all tables, memtables and cached pages. */
    public long usedBytes() {
        return usedBytes.get() + pages.usedBytes();
    }

    /** Runs background work that holds a segment and its index in memory. It waits while too many other streams do, or they would fill the heap. */
    public void whileHolding(long bytes, SideBySide.Work work) throws IOException {
        int permits = (int) Math.min(bytes, REWRITE_BYTES_MAX);
        rewriteBytes.acquireUninterruptibly(permits);
        try {
            work.run();
        } finally {
            rewriteBytes.release(permits);
        }
    }

    /** Counts the loaded indexes of segments, which have a quarter of the heap apart from the budget. */
    public void addSegmentBytes(long bytes) {
        segmentBytes.addAndGet(bytes);
    }

    /** Whether those of all streams exceed that. */
    public boolean hasTooManySegmentBytes() {
        return segmentBytes.get() > segmentBytesMax || !ofSegments.allows(segmentBytes.get());
    }

    PageCache pages() {
        return pages;
    }

    /** The share of a table that holds all subjects or all ids of a stream. */
    Share newTableShare() {
        return new Share(options.memoryBytes() / TABLE_SHARE);
    }

    Share newMemtableShare() {
        return new Share(options.memoryBytes() / MEMTABLE_SHARE);
    }

    /** What one table uses of the budget. Owned by the stream's lane. */
    final class Share {

        /** Smaller changes are not reported, so that lanes rarely write to the shared counter. */
        private static final int STEP = 16 << 10;

        private final long limit;
        private long reported;

        private Share(long limit) {
            this.limit = limit;
        }

        /** Records the table's size, and returns whether it may stay in memory. */
        boolean allows(long bytes) {
            if (Math.abs(bytes - reported) >= STEP) {
                usedBytes.addAndGet(bytes - reported);
                reported = bytes;
            }
            long budget = options.memoryBytes();
            return bytes <= budget / LEAST_SHARE
                    || bytes <= limit && usedBytes.get() <= budget / 2 && ofTables.allows(usedBytes.get());
        }

        /** Records that the table is gone. */
        void release() {
            usedBytes.addAndGet(-reported);
            reported = 0;
        }
    }
}
