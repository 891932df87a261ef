package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectEntry;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches a range of sequences for the messages of a few subjects. It is given their entries: the listed messages need no further work, and for the
 * unlisted ones it follows the subjects' chains in the segments. Reused; owned by the stream's lane.
 */
final class ChainSearch implements SubjectEntry.Visitor {

    /** With more chains than this, it is faster to scan the segments. */
    private static final int CHAINS_MAX = 256;

    /** The part of the range in which a subject may have unlisted messages. */
    private static final class Chain {
        byte[] subject = {};
        int length;
        int hash;
        long from;
        long to;

        /** The number of these messages if the range has all of them, else 0. */
        long known;
    }

    private final Segments segments;
    private final List<Chain> chains = new ArrayList<>();
    private int size;
    private long from;
    private long to;
    private long lowestListed;
    private long highestListed;
    private long listed;

    ChainSearch(Segments segments) {
        this.segments = segments;
    }

    /** Begins a search between two sequences (inclusive). */
    ChainSearch between(long first, long last) {
        from = first;
        to = last;
        size = 0;
        lowestListed = Long.MAX_VALUE;
        highestListed = 0;
        listed = 0;
        return this;
    }

    @Override
    public void subject(byte[] subject, int offset, int length, SubjectEntry entry) {
        for (int i = 0; i < entry.listedCount(); i++) {
            long sequence = entry.listed(i);
            if (sequence >= from && sequence <= to) {
                lowestListed = Math.min(lowestListed, sequence);
                highestListed = Math.max(highestListed, sequence);
                listed++;
            }
        }
        if (entry.hasUnlisted()) {
            addChain(subject, offset, length, entry.first(), entry.listed(0) - 1, entry.count() - entry.listedCount());
        }
    }

    /** Adds a subject that has {@code count} messages between two sequences, or an unknown number if that is 0. */
    void addChain(byte[] subject, int offset, int length, long first, long last, long count) {
        if (Math.max(first, from) > Math.min(last, to) || ++size > CHAINS_MAX) {
            return;
        }
        if (chains.size() < size) {
            chains.add(new Chain());
        }
        Chain chain = chains.get(size - 1);
        chain.subject = chain.subject.length < length ? new byte[2 * length] : chain.subject;
        System.arraycopy(subject, offset, chain.subject, 0, length);
        chain.length = length;
        chain.hash = Subjects.hash(subject, offset, length);
        chain.from = Math.max(first, from);
        chain.to = Math.min(last, to);
        chain.known = first >= from && last <= to ? count : 0;
    }

    /** The number of subjects that have unlisted messages in the range. */
    int size() {
        return size;
    }

    /** Whether the subjects were few enough for the queries below. */
    boolean isFew() {
        return size <= CHAINS_MAX;
    }

    /** The first sequence, or 0. */
    long first() {
        long best = lowestListed;
        long end = chainsEnd();
        for (int n = size == 0 ? segments.size() : segments.numberOf(chainsStart());
                n < segments.size() && segments.get(n).first <= Math.min(end, best);
                n++) {
            for (int i = 0; i < size; i++) {
                best = Math.min(best, first(segments.get(n), chains.get(i)));
            }
        }
        return best == Long.MAX_VALUE ? 0 : best;
    }

    private long first(Segment segment, Chain chain) {
        SegmentIndex index = indexFor(segment, chain);
        int local = localOf(index, chain);
        if (index == null || local == SubjectNames.NONE) {
            return Long.MAX_VALUE;
        }
        int entry = index.next(local, segment.entryAtOrAfter(chain.from), segment.deleted);
        return entry == SegmentIndex.NONE || segment.first + entry > chain.to ? Long.MAX_VALUE : segment.first + entry;
    }

    /** The last sequence, or 0. */
    long last() {
        long best = highestListed;
        long start = chainsStart();
        for (int n = size == 0 ? -1 : Math.min(segments.numberOf(chainsEnd()), segments.size() - 1);
                n >= 0 && segments.get(n).last >= Math.max(start, best);
                n--) {
            for (int i = 0; i < size; i++) {
                best = Math.max(best, last(segments.get(n), chains.get(i)));
            }
        }
        return best;
    }

    private long last(Segment segment, Chain chain) {
        SegmentIndex index = indexFor(segment, chain);
        int local = localOf(index, chain);
        if (index == null || local == SubjectNames.NONE) {
            return 0;
        }
        int entry = index.previous(local, segment.entryAtOrBefore(chain.to), segment.deleted);
        return entry == SegmentIndex.NONE || segment.first + entry < chain.from ? 0 : segment.first + entry;
    }

    /** The number of messages. */
    long count() {
        long count = listed;
        boolean isKnown = true;
        for (int i = 0; i < size; i++) {
            count += chains.get(i).known;
            isKnown &= chains.get(i).known > 0;
        }
        return isKnown ? count : count + countUnknown();
    }

    /** Segment by segment, so that each index is loaded once. */
    private long countUnknown() {
        long count = 0;
        long end = chainsEnd();
        for (int n = segments.numberOf(chainsStart()); n < segments.size() && segments.get(n).first <= end; n++) {
            for (int i = 0; i < size; i++) {
                count += chains.get(i).known > 0 ? 0 : count(segments.get(n), chains.get(i));
            }
        }
        return count;
    }

    private long count(Segment segment, Chain chain) {
        SegmentIndex index = indexFor(segment, chain);
        int local = localOf(index, chain);
        return index == null || local == SubjectNames.NONE
                ? 0
                : index.count(
                        local, segment.entryAtOrAfter(chain.from), segment.entryAtOrBefore(chain.to), segment.deleted);
    }

    private long chainsStart() {
        long start = Long.MAX_VALUE;
        for (int i = 0; i < size; i++) {
            start = Math.min(start, chains.get(i).from);
        }
        return start;
    }

    private long chainsEnd() {
        long end = 0;
        for (int i = 0; i < size; i++) {
            end = Math.max(end, chains.get(i).to);
        }
        return end;
    }

    /** The segment's index; null if the segment has nothing of the chain. */
    private @Nullable SegmentIndex indexFor(Segment segment, Chain chain) {
        boolean mayHave = segment.messages > 0
                && segment.first <= chain.to
                && segment.last >= chain.from
                && segment.mayHave(chain.hash);
        return mayHave ? segments.indexOf(segment) : null;
    }

    private static int localOf(@Nullable SegmentIndex index, Chain chain) {
        return index == null ? SubjectNames.NONE : index.names.find(chain.subject, 0, chain.length);
    }
}
