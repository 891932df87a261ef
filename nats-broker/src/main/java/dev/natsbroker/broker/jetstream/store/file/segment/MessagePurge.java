package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;

/**
 * Removes all messages that match a filter and are below a sequence, oldest first. It may run in steps with other changes in between, which
 * add nothing below that sequence. Owned by the stream's lane.
 */
final class MessagePurge implements IncrementalTask {
    /** Examining this many messages costs as much as removing one. */
    private static final int LOOKS = 8;

    private final Segments segments;
    private final MessageTotals totals;
    private final StoreContext context;
    private final SubjectSearch search;
    private final MessageRemoval removal;
    private final SubjectFilter filter;
    private final byte[] filterBytes;
    private final long below;
    private final long from;
    /** No matching message precedes this sequence. */
    private long at;

    private long removed;

    MessagePurge(
            StoreContext context,
            Segments segments,
            MessageTotals totals,
            SubjectSearch search,
            MessageRemoval removal,
            SubjectFilter filter,
            byte[] filterBytes,
            long below) {
        this.segments = segments;
        this.totals = totals;
        this.context = context;
        this.search = search;
        this.removal = removal;
        this.filter = filter;
        this.filterBytes = filterBytes;
        this.below = below;
        this.from = totals.first();
        this.at = totals.first();
    }

    long removed() {
        return removed;
    }

    @Override
    public int step(int work) {
        int left = work;
        if (totals.messages() > 0 && totals.first() < below) {
            left = filter.isAll() ? takeAll(work) : search.isFew(filter) ? takeFew(work) : takeMany(work);
        }
        if (left > 0 && removed > 0) {
            removal.purged(filterBytes, from, below - 1);
        }
        return left;
    }

    private int takeAll(int work) {
        int left = work;
        long start = totals.first();
        if (removed == 0 && removal.prefersAtOnce(search.count(filter, below))) {
            long before = totals.messages();
            removal.clearAtOnce(below);
            removed = before - totals.messages();
            at = below;
        }
        long next = segments.nextLive(start);
        while (next != 0 && next < below && left > 0) {
            Segment segment = segments.live(next);
            if (segment == null) {
                throw missing(next);
            }
            long end = Math.min(below, segment.last + 1);
            long before = totals.messages();
            at = Math.min(end, removal.clear(segment, next, end, left));
            removed += before - totals.messages();
            left -= (int) (before - totals.messages());
            next = segments.nextLive(at);
        }
        removal.cleared(start, at - 1);
        if (next != 0 && next < below) {
            return 0;
        }
        context.damage().notLost(0, below - 1);
        return Math.max(1, left);
    }

    private static IllegalStateException missing(long sequence) {
        return new IllegalStateException("Sequence " + sequence + " was found, but is not there");
    }

    private int takeFew(int work) {
        int left = work;
        long next = search.next(filter, at);
        while (next != 0 && next < below) {
            if (left == 0) {
                at = next;
                return 0;
            }
            Segment segment = segments.live(next);
            if (segment == null) {
                throw missing(next);
            }
            removal.take(segment, next);
            removed++;
            left--;
            next = search.next(filter, next + 1);
        }
        return Math.max(1, left);
    }

    /** Makes a single pass over the segments: searching for each next message would rescan all subjects, because some were removed. */
    private int takeMany(int work) {
        long left = (long) work * LOOKS;
        for (int n = segments.numberOf(Math.max(at, totals.first())); n < segments.size(); n++) {
            Segment segment = segments.get(n);
            if (segment.first >= below) {
                break;
            }
            if (segment.messages > 0) {
                left = takeFrom(segment, left);
                if (left <= 0) {
                    return 0;
                }
            }
            at = Math.max(at, segment.last + 1);
        }
        return (int) Math.max(1, left / LOOKS);
    }

    /** Returns the unused budget, in examined messages; 0 or less if the segment is not done. */
    private long takeFrom(Segment segment, long looks) {
        SegmentIndex index = segments.indexForChange(segment);
        long left = looks;
        FilterScan wanted = search.scanOf(filter, index);
        if (wanted == null) {
            return Math.max(1, left - index.names.size());
        }
        int end = (int) (Math.min(below, segment.last + 1) - segment.first);
        int start = (int) (Math.max(at, segment.first) - segment.first);
        for (int i = segment.deleted.nextClear(start); i < end; i = segment.deleted.nextClear(i + 1)) {
            if (left <= 0) {
                at = segment.first + i;
                return 0;
            }
            left--;
            if (wanted.matches(index.locals[i])) {
                removal.take(segment, segment.first + i);
                removed++;
                left -= LOOKS;
            }
        }
        return Math.max(1, left);
    }
}
