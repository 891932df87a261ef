package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectEntry;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by subject: from the entries of the matching subjects if they are few ({@link ChainSearch}), and otherwise by examining the messages
 * ({@link FilterScan}). Owned by the stream's lane.
 */
public final class SubjectSearch {

    /** The number of messages that are examined before the subjects of a filter are looked up, if that is costly. */
    private static final int NEAR = 512;

    /** With more chains than this, searching for each message of a purge costs more than one scan for all. */
    private static final int CHAINS_DIRECT = 8;

    private final SubjectCatalog subjects;
    private final Segments segments;
    private final MessageTotals totals;
    private final ChainSearch chains;
    private final FilterScan scan;

    SubjectSearch(
            SubjectCatalog subjects, Segments segments, MessageTotals totals, ChainSearch chains, FilterScan scan) {
        this.subjects = subjects;
        this.segments = segments;
        this.totals = totals;
        this.chains = chains;
        this.scan = scan;
    }

    public long next(SubjectFilter filter, long fromSequence) {
        long from = Math.max(fromSequence, Math.max(1, totals.first()));
        long last = totals.last();
        if (totals.messages() == 0 || from > last) {
            return 0;
        }
        if (filter.isAll()) {
            return segments.nextLive(from);
        }
        if (scansNearFirst(filter, from)) {
            long near = scan.first(filter, from, from + Math.min(NEAR, last - from));
            if (near != 0 || last - from <= NEAR) {
                return near;
            }
        }
        return areFew(filter, from, last) ? chains.first() : scan.first(filter, from, last);
    }

    public long previous(SubjectFilter filter, long upToSequence) {
        long upTo = Math.min(upToSequence, totals.last());
        long first = totals.first();
        if (totals.messages() == 0 || upTo < first) {
            return 0;
        }
        if (filter.isAll()) {
            return segments.previousLive(upTo);
        }
        if (scansNearFirst(filter, upTo)) {
            long near = scan.last(filter, upTo - NEAR, upTo);
            if (near != 0 || upTo - first <= NEAR) {
                return near;
            }
        }
        return areFew(filter, first, upTo) ? chains.last() : scan.last(filter, first, upTo);
    }

    /** With subjects on disk, loading a segment's index costs more than looking them up. */
    private boolean scansNearFirst(SubjectFilter filter, long sequence) {
        if (!subjects.costsMoreThan(filter, NEAR)) {
            return false;
        }
        int number = segments.numberOf(sequence);
        return !subjects.isOnDisk() || number == segments.size() || segments.get(number).index != null;
    }

    private boolean areFew(SubjectFilter filter, long from, long to) {
        return subjects.visitFew(filter, chains.between(from, to)) && chains.isFew();
    }

    /** Whether so few subjects match that {@link #next} finds each message directly. */
    boolean isFew(SubjectFilter filter) {
        return areFew(filter, totals.first(), totals.last())
                && chains.size() <= CHAINS_DIRECT
                && (subjects.isOnDisk() || !subjects.costsMoreThan(filter, NEAR));
    }

    /** The scan for a caller that examines the messages of a segment itself, valid until the next search; null if none of them matches. */
    @Nullable
    FilterScan scanOf(SubjectFilter filter, SegmentIndex index) {
        return scan.enter(filter, index) ? scan : null;
    }

    public long count(SubjectFilter filter, long fromSequence) {
        if (fromSequence > totals.last() || totals.messages() == 0) {
            return 0;
        }
        long from = Math.max(fromSequence, totals.first());
        if (filter.isAll()) {
            return from == totals.first() ? totals.messages() : countAll(from);
        }
        int number = segments.numberOf(from);
        if (from > totals.first() && number >= segments.size() - 2) {
            return countBetween(filter, from, totals.last());
        }
        Tally tally = new Tally(from);
        subjects.list(filter).forEach(tally);
        if (tally.isExact || from == totals.first()) {
            return tally.notBefore;
        }
        return number >= segments.size() / 2
                ? countBetween(filter, from, totals.last())
                : tally.all - countBetween(filter, totals.first(), from - 1);
    }

    /** Adds up the messages of subjects. That gives the number from a sequence on, unless a subject has messages on both sides of it. */
    private static final class Tally implements SubjectTotals {
        private final long from;
        private long all;
        private long notBefore;
        private boolean isExact = true;

        Tally(long from) {
            this.from = from;
        }

        @Override
        public boolean subject(byte[] subject, int offset, int length, long count, long first, long last) {
            all += count;
            notBefore += last >= from ? count : 0;
            isExact &= first >= from || last < from;
            return true;
        }
    }

    private long countAll(long from) {
        long sum = 0;
        for (int n = segments.numberOf(from); n < segments.size(); n++) {
            Segment segment = segments.get(n);
            int start = segment.entryAtOrAfter(from);
            sum += segment.messages - (start - segment.deleted.countBelow(start));
        }
        return sum;
    }

    private long countBetween(SubjectFilter filter, long from, long to) {
        return areFew(filter, from, to) ? chains.count() : scan.count(filter, from, to);
    }

    /** The first sequence of a subject, or 0. */
    public long firstOf(byte[] subject, int offset, int length) {
        SubjectEntry entry = subjects.find(subject, offset, length);
        if (!entry.hasUnlisted()) {
            return entry.first();
        }
        chains.between(entry.first(), entry.last()).subject(subject, offset, length, entry);
        long first = chains.first();
        if (first > entry.first()) {
            subjects.raiseFirst(subject, offset, length, first);
        }
        return first;
    }

    /** Visits the matching subjects with their exact first sequences. */
    public void subjects(SubjectFilter filter, SubjectTotals visitor) {
        subjects.list(filter)
                .forEach((subject, offset, length, count, first, last) -> visitor.subject(
                        subject, offset, length, count, count == 1 ? last : firstOf(subject, offset, length), last));
    }
}
