package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Searches a range of sequences for messages that match a filter by examining each, for filters that match many subjects. A subject of a segment is
 * matched against the filter only once. Owned by the stream's lane.
 */
public final class FilterScan {

    /** A segment with at most this many subjects is skipped as a whole if none of them matches. */
    private static final int FEW_SUBJECTS = 512;

    private final Segments segments;

    /** For each subject of the current segment: the round if it matches, minus the round if it does not, and anything else if it is unknown. */
    private int[] results = {};

    private int round;
    private SubjectNames names = new SubjectNames();
    private SubjectFilter filter = SubjectFilter.ALL;

    FilterScan(Segments segments) {
        this.segments = segments;
    }

    /** The first match between two sequences (inclusive), or 0. */
    long first(SubjectFilter wanted, long from, long to) {
        for (int n = segments.numberOf(from); n < segments.size() && segments.get(n).first <= to; n++) {
            Segment segment = segments.get(n);
            SegmentIndex index = enter(wanted, segment);
            int end = segment.entryAtOrBefore(to);
            for (int i = segment.deleted.nextClear(segment.entryAtOrAfter(from));
                    index != null && i <= end;
                    i = segment.deleted.nextClear(i + 1)) {
                if (matches(index.locals[i])) {
                    return segment.first + i;
                }
            }
        }
        return 0;
    }

    /** The last match between two sequences (inclusive), or 0. */
    long last(SubjectFilter wanted, long from, long to) {
        for (int n = Math.min(segments.numberOf(to), segments.size() - 1);
                n >= 0 && segments.get(n).last >= from;
                n--) {
            Segment segment = segments.get(n);
            SegmentIndex index = segment.first > to ? null : enter(wanted, segment);
            if (index == null) {
                continue;
            }
            int start = segment.entryAtOrAfter(from);
            for (int i = segment.deleted.previousClear(segment.entryAtOrBefore(to));
                    i >= start;
                    i = segment.deleted.previousClear(i - 1)) {
                if (matches(index.locals[i])) {
                    return segment.first + i;
                }
            }
        }
        return 0;
    }

    /** The number of matches between two sequences (inclusive). */
    long count(SubjectFilter wanted, long from, long to) {
        long count = 0;
        for (int n = segments.numberOf(from); n < segments.size() && segments.get(n).first <= to; n++) {
            Segment segment = segments.get(n);
            SegmentIndex index = enter(wanted, segment);
            count += index == null
                    ? 0
                    : count(segment, index, segment.entryAtOrAfter(from), segment.entryAtOrBefore(to));
        }
        return count;
    }

    private long count(Segment segment, SegmentIndex index, int start, int end) {
        long count = 0;
        if (segment.deleted.count() == 0 && end - start + 1 == segment.entries()) {
            for (int local = 0; local < names.size(); local++) {
                count += matches(local) ? index.counts[local] : 0;
            }
            return count;
        }
        for (int i = segment.deleted.nextClear(start); i <= end; i = segment.deleted.nextClear(i + 1)) {
            count += matches(index.locals[i]) ? 1 : 0;
        }
        return count;
    }

    private @Nullable SegmentIndex enter(SubjectFilter wanted, Segment segment) {
        SegmentIndex index = segment.messages == 0 ? null : segments.indexOf(segment);
        return index != null && enter(wanted, index) ? index : null;
    }

    /** Makes {@link #matches} refer to a filter and a segment; returns false if nothing there matches. */
    boolean enter(SubjectFilter wanted, SegmentIndex index) {
        if (results.length < index.names.size()) {
            results = Arrays.copyOf(results, Math.max(index.names.size(), results.length * 2));
        }
        if (names != index.names || filter != wanted) {
            names = index.names;
            filter = wanted;
            if (++round == Integer.MAX_VALUE) {
                Arrays.fill(results, 0);
                round = 1;
            }
        }
        boolean mayMatch = names.size() > FEW_SUBJECTS;
        for (int local = 0; !mayMatch && local < names.size(); local++) {
            mayMatch = matches(local);
        }
        return mayMatch;
    }

    /** Whether the subject with this local number matches. */
    boolean matches(int local) {
        if (Math.abs(results[local]) != round) {
            int length = names.length(local);
            results[local] = length > 0 && filter.matches(names.bytes(), names.offset(local), length) ? round : -round;
        }
        return results[local] > 0;
    }

    /** Releases the memory of the last scan. */
    public void release() {
        results = new int[0];
        names = new SubjectNames();
    }
}
