package dev.natsbroker.broker.jetstream.store.memory;

import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;

/** An incremental purge of a memory store. Owned by the stream's lane. */
final class MemoryPurge implements Purge {
    /** The number of sequences scanned between two checks of the budget. */
    private static final int SPAN = 4_096;
    /** The cost of scanning a span, in message removals. */
    private static final int SPAN_COST = SPAN / 64;

    private final MemoryStreamStore store;
    private final SubjectFilter filter;
    private final byte[] filterBytes;
    private final long jump;
    private final long from;
    /** All matching messages below this sequence are removed, once {@link #toKeep} is zero. */
    private long below;

    private long toKeep;
    /** No matching message precedes this sequence. */
    private long at;

    private long removed;

    MemoryPurge(MemoryStreamStore store, SubjectFilter filter, byte[] filterBytes, long belowSequence, long keep) {
        this.store = store;
        this.filter = filter;
        this.filterBytes = filterBytes;
        this.jump = filter.isAll() && belowSequence > store.lastSequence() + 1 ? belowSequence - 1 : 0;
        this.from = store.firstSequence();
        this.below = Math.min(belowSequence, store.lastSequence() + 1);
        this.toKeep = keep;
        this.at = from;
    }

    @Override
    public long removed() {
        return removed;
    }

    @Override
    public int step(int work) {
        if (jump > store.lastSequence()) {
            store.skipTo(jump, 0); // first: what is stored next must come after it
        }
        int left = passKept(store.prepare(filter, work));
        if (left > 0) {
            left = remove(left);
        }
        if (left > 0 && removed > 0) {
            store.purged(filterBytes, from, below - 1);
        }
        return left;
    }

    private int passKept(int work) {
        int left = work;
        while (toKeep > 0 && left > 0) {
            below = store.lastMatching(filter, below - 1);
            toKeep = below == 0 ? 0 : toKeep - 1;
            left--;
        }
        return toKeep > 0 || work == 0 ? 0 : Math.max(1, left);
    }

    private int remove(int work) {
        if (filter.isAll() && store.isAllBelow(below)) {
            removed += store.messages();
            store.takeAll();
            return work;
        }
        int left = work;
        while (at < below) {
            if (left <= 0) {
                return 0;
            }
            // The messages of one subject are chained, so none between them is looked at.
            long end = filter.isLiteral() ? below - 1 : Math.min(below - 1, at + SPAN);
            long next = store.nextMatching(filter, at, end);
            if (next == 0) {
                // The next message may be billions of sequences away.
                long live = store.nextMatching(SubjectFilter.ALL, end + 1);
                at = live == 0 ? below : live;
                left -= SPAN_COST;
            } else if (next < below) {
                store.take(next);
                removed++;
                at = next + 1;
                left--;
            } else {
                at = below;
            }
        }
        return Math.max(1, left);
    }
}
