package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.MatchedSubjects;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectTable;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by subject. Segments without a matching subject are skipped. In the others, the chains of the matching subjects are followed
 * if they are few; otherwise the entries are scanned. Owned by the stream's lane.
 *
 * <p>The first sequence of a subject in the {@link SubjectTable} is a lower bound: when the first message of a subject is removed, the next
 * one is looked up lazily.
 */
public final class SubjectSearch {
    /** The number of subjects that counts as few. */
    private static final int FEW = 8;
    /** The number of entries scanned before all subjects are matched against a new filter. */
    private static final int NEAR = 512;

    private final SubjectTable table;
    private final Segments segments;
    private final MessageTotals totals;
    private final int[] few = new int[FEW];
    /** Which subjects of a segment match, for a scan. */
    private boolean[] matching = {};

    private @Nullable SegmentIndex matchedIndex;
    private @Nullable SubjectFilter matchedFilter;
    private long matchedGeneration;
    private int matchedSubjects;
    private int matchedCount;

    public SubjectSearch(SubjectTable table, Segments segments, MessageTotals totals) {
        this.table = table;
        this.segments = segments;
        this.totals = totals;
    }

    public long next(SubjectFilter filter, long fromSequence) {
        long from = Math.max(fromSequence, Math.max(1, totals.first()));
        if (totals.messages() == 0 || from > totals.last()) {
            return 0;
        }
        if (filter.isAll()) {
            return segments.nextLive(from);
        }
        if (isNew(filter)) {
            long near = near(filter, from, 1);
            if (near != 0) {
                return near;
            }
        }
        int count = fewIds(filter);
        return count >= 0 ? nextOfFew(count, from) : nextOfMany(filter, from);
    }

    /** Whether a query would first have to evaluate many subjects, of which a one-off filter needs only a few. */
    private boolean isNew(SubjectFilter filter) {
        return !filter.isLiteral() && table.matched(filter).unresolved() > NEAR;
    }

    /** The first match among the entries near a sequence, searching upward (1) or downward (-1), or 0. */
    private long near(SubjectFilter filter, long start, int direction) {
        int number = segments.numberOf(start);
        Segment segment = number == segments.size() ? null : segments.get(number);
        SegmentIndex index = segment == null || segment.first > start ? null : segments.indexOf(segment);
        if (segment == null || index == null) {
            return 0;
        }
        MatchedSubjects matched = table.matched(filter);
        int entry = (int) (start - segment.first);
        for (int i = 0; i < NEAR && entry >= 0 && entry < segment.entries(); i++) {
            if (!segment.deleted.isSet(entry) && matched.matches(index.ids[index.locals[entry]])) {
                return segment.first + entry;
            }
            entry += direction;
        }
        return 0;
    }

    /** Puts the matching ids into {@link #few} and returns their number, -1 if too many. */
    private int fewIds(SubjectFilter filter) {
        MatchedSubjects matched = table.matched(filter);
        int count = 0;
        for (int id = matched.next(0); id != SubjectTable.NONE; id = matched.next(id + 1)) {
            if (count == FEW) {
                return -1;
            }
            few[count++] = id;
        }
        return count;
    }

    private long nextOfFew(int count, long from) {
        long start = Long.MAX_VALUE;
        long end = 0;
        for (int i = 0; i < count; i++) {
            start = Math.min(start, table.first(few[i]));
            end = Math.max(end, table.last(few[i]));
        }
        long at = Math.max(from, start);
        for (int n = segments.numberOf(at); n < segments.size(); n++) {
            Segment segment = segments.get(n);
            if (segment.first > end) {
                return 0;
            }
            long found = segment.messages == 0 || passesOver(segment, count) ? 0 : nextOfFew(segment, count, at);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    private boolean passesOver(Segment segment, int count) {
        int[] ids = segment.subjects;
        if (ids == null || segment.index != null) {
            return false;
        }
        for (int id : ids) {
            for (int i = 0; i < count; i++) {
                if (few[i] == id) {
                    return false;
                }
            }
        }
        return true;
    }

    private long nextOfFew(Segment segment, int count, long from) {
        SegmentIndex index = segments.indexOf(segment);
        if (index == null) {
            return 0;
        }
        int start = (int) (Math.max(from, segment.first) - segment.first);
        int best = Integer.MAX_VALUE;
        for (int i = 0; i < count; i++) {
            if (table.last(few[i]) < segment.first || table.first(few[i]) > segment.last) {
                continue;
            }
            int local = index.find(few[i]);
            int entry = local == SegmentIndex.NONE ? SegmentIndex.NONE : index.next(local, start, segment.deleted);
            best = entry == SegmentIndex.NONE ? best : Math.min(best, entry);
        }
        return best == Integer.MAX_VALUE ? 0 : segment.first + best;
    }

    /** Whether so few subjects match that {@link #next} finds each message directly. */
    boolean isFew(SubjectFilter filter) {
        return fewIds(filter) >= 0;
    }

    /** Which subjects of a segment match, by their local numbers; valid until the next search. Null if none does. */
    boolean @Nullable [] matchingIn(SubjectFilter filter, SegmentIndex index) {
        return match(filter, index) == 0 ? null : Arrays.copyOf(matching, index.subjects);
    }

    private long nextOfMany(SubjectFilter filter, long from) {
        for (int n = segments.numberOf(from); n < segments.size(); n++) {
            Segment segment = segments.get(n);
            SegmentIndex index = segment.messages == 0 ? null : segments.indexOf(segment);
            if (index == null || match(filter, index) == 0) {
                continue;
            }
            int start = (int) (Math.max(from, segment.first) - segment.first);
            for (int i = segment.deleted.nextClear(start);
                    i < segment.entries();
                    i = segment.deleted.nextClear(i + 1)) {
                if (matching[index.locals[i]]) {
                    return segment.first + i;
                }
            }
        }
        return 0;
    }

    /** Determines which subjects of a segment match; returns how many. */
    private int match(SubjectFilter filter, SegmentIndex index) {
        boolean known = matchedIndex == index && matchedFilter == filter && matchedGeneration == table.generation();
        int from = known ? matchedSubjects : 0;
        if (!known) {
            matchedCount = 0;
        }
        if (matching.length < index.subjects) {
            matching = Arrays.copyOf(matching, Math.max(index.subjects, matching.length * 2));
        }
        MatchedSubjects matched = table.matched(filter);
        for (int local = from; local < index.subjects; local++) {
            int id = index.ids[local];
            matching[local] = id != SubjectTable.NONE && table.isLive(id) && matched.matches(id);
            matchedCount += matching[local] ? 1 : 0;
        }
        matchedIndex = index;
        matchedFilter = filter;
        matchedGeneration = table.generation();
        matchedSubjects = index.subjects;
        return matchedCount;
    }

    public long previous(SubjectFilter filter, long upToSequence) {
        long upTo = Math.min(upToSequence, totals.last());
        if (totals.messages() == 0 || upTo < totals.first()) {
            return 0;
        }
        if (filter.isAll()) {
            return segments.previousLive(upTo);
        }
        if (isNew(filter)) {
            long near = near(filter, upTo, -1);
            if (near != 0) {
                return near;
            }
        }
        int count = fewIds(filter);
        for (int n = Math.min(segments.numberOf(upTo), segments.size() - 1); n >= 0; n--) {
            Segment segment = segments.get(n);
            if (segment.messages == 0 || segment.first > upTo || count >= 0 && passesOver(segment, count)) {
                continue;
            }
            long found = count >= 0 ? previousOfFew(segment, count, upTo) : previousOfMany(filter, segment, upTo);
            if (found != 0) {
                return found;
            }
        }
        return 0;
    }

    private long previousOfFew(Segment segment, int count, long upTo) {
        SegmentIndex index = segments.indexOf(segment);
        int best = SegmentIndex.NONE;
        if (index != null) {
            int end = (int) (Math.min(upTo, segment.last) - segment.first);
            for (int i = 0; i < count; i++) {
                int local = index.find(few[i]);
                best = local == SegmentIndex.NONE ? best : Math.max(best, index.previous(local, end, segment.deleted));
            }
        }
        return best == SegmentIndex.NONE ? 0 : segment.first + best;
    }

    private long previousOfMany(SubjectFilter filter, Segment segment, long upTo) {
        SegmentIndex index = segments.indexOf(segment);
        if (index == null || match(filter, index) == 0) {
            return 0;
        }
        int end = (int) (Math.min(upTo, segment.last) - segment.first);
        for (int i = segment.deleted.previousClear(end); i >= 0; i = segment.deleted.previousClear(i - 1)) {
            if (matching[index.locals[i]]) {
                return segment.first + i;
            }
        }
        return 0;
    }

    public long count(SubjectFilter filter, long fromSequence) {
        if (fromSequence > totals.last() || totals.messages() == 0) {
            return 0;
        }
        boolean everything = fromSequence <= totals.first();
        if (filter.isAll()) {
            return everything ? totals.messages() : countAll(fromSequence);
        }
        MatchedSubjects matched = table.matched(filter);
        long total = matched.messages();
        if (everything || total == 0) {
            return total;
        }
        int number = segments.numberOf(fromSequence);
        boolean nearEnd = number >= segments.size() / 2;
        return nearEnd
                ? countBetween(filter, fromSequence, totals.last())
                : total - countBetween(filter, totals.first(), fromSequence - 1);
    }

    private long countAll(long from) {
        int number = segments.numberOf(from);
        long sum = 0;
        for (int n = number; n < segments.size(); n++) {
            Segment segment = segments.get(n);
            if (segment.first >= from) {
                sum += segment.messages;
            } else {
                int start = (int) (from - segment.first);
                sum += segment.messages - (start - segment.deleted.countBelow(start));
            }
        }
        return sum;
    }

    private long countBetween(SubjectFilter filter, long from, long to) {
        long sum = 0;
        for (int n = segments.numberOf(from); n < segments.size(); n++) {
            Segment segment = segments.get(n);
            if (segment.first > to) {
                break;
            }
            SegmentIndex index = segment.messages == 0 ? null : segments.indexOf(segment);
            if (index != null && match(filter, index) > 0) {
                sum += countIn(segment, index, from, to);
            }
        }
        return sum;
    }

    private long countIn(Segment segment, SegmentIndex index, long from, long to) {
        long sum = 0;
        if (segment.deleted.count() == 0 && from <= segment.first && to >= segment.last) {
            for (int local = 0; local < index.subjects; local++) {
                sum += matching[local] ? index.counts[local] : 0;
            }
            return sum;
        }
        int end = (int) (Math.min(to, segment.last) - segment.first);
        int start = (int) (Math.max(from, segment.first) - segment.first);
        for (int i = segment.deleted.nextClear(start); i <= end; i = segment.deleted.nextClear(i + 1)) {
            sum += matching[index.locals[i]] ? 1 : 0;
        }
        return sum;
    }

    /** The first sequence of a subject that has messages. */
    private long firstOf(int id) {
        long known = table.first(id);
        Segment segment = segments.live(known);
        SegmentIndex index = segment == null ? null : segments.indexOf(segment);
        if (segment != null && index != null) {
            int local = index.locals[(int) (known - segment.first)];
            if (index.ids[local] == id) {
                return known;
            }
        }
        few[0] = id;
        long found = nextOfFew(1, known);
        table.first(id, found);
        return found;
    }

    /** The last sequence at or before {@code upTo} of a subject, or 0. */
    long lastOf(int id, long upTo) {
        few[0] = id;
        for (int n = Math.min(segments.numberOf(upTo), segments.size() - 1); n >= 0; n--) {
            Segment segment = segments.get(n);
            if (segment.messages > 0 && segment.first <= upTo && !passesOver(segment, 1)) {
                long found = previousOfFew(segment, 1, upTo);
                if (found != 0) {
                    return found;
                }
            }
        }
        return 0;
    }

    /** The first sequence of a subject, or 0. */
    public long firstOf(byte[] subject, int offset, int length) {
        int id = table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : firstOf(id);
    }

    /** The last sequence of a subject, or 0. */
    public long lastOf(byte[] subject, int offset, int length) {
        int id = table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : table.last(id);
    }

    public long countOf(byte[] subject, int offset, int length) {
        int id = table.find(subject, offset, length);
        return id == SubjectTable.NONE ? 0 : table.count(id);
    }

    /** Visits the matching subjects with their exact first sequences. */
    public void subjects(SubjectFilter filter, SubjectTotals visitor) {
        table.forEach(
                filter,
                (subject, offset, length, count, first, last) -> visitor.subject(
                        subject, offset, length, count, count == 1 ? last : firstOf(subject, offset, length), last));
    }
}
