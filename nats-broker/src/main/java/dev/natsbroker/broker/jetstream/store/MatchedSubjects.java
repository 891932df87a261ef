package dev.natsbroker.broker.jetstream.store;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ids of a {@link SubjectTable} that match a filter. Literal filters are looked up. Wildcard filters use {@link IndexedMatches} if
 * there are many like them, and otherwise {@link MatchBits}. Owned by the stream's lane.
 */
public final class MatchedSubjects {

    private final SubjectTable table;
    /** Not the filter itself: it is the weak key under which the table keeps this object. */
    private final List<byte[]> filters;

    private final FilterMatcher matcher;

    private final boolean all;
    private final boolean literal;
    private @Nullable MatchBits bits;
    private @Nullable IndexedMatches index;
    private boolean isRegistered;

    /** The ids of literal filters, ascending, as of a generation of the table. */
    private int[] literalIds = {};

    private long literalGeneration = -1;

    MatchedSubjects(SubjectTable table, SubjectFilter filter) {
        this.table = table;
        this.filters = filter.filters();
        this.matcher = filter.matcher();
        this.all = filter.isAll();
        this.literal = filter.isLiteral();
    }

    /** Whether the subject with this id, which must be live, matches. */
    public boolean matches(int id) {
        if (all) {
            return true;
        }
        return index() == null
                ? bits().matches(id)
                : matcher.matches(table.array(id), table.offset(id), table.length(id));
    }

    /** Whether {@link #next(int)} finds the matches without examining all subjects. */
    public boolean isDirect() {
        catchUp(TokenIndexes.SUBJECTS_MIN); // so that repeated queries complete the index
        return literal || index() != null && unresolved() == 0;
    }

    /** Like {@link #next}, but examines only ids below {@code end}. */
    int next(int from, int end) {
        if (isDirect()) {
            int id = next(from);
            return id < end ? id : SubjectTable.NONE;
        }
        for (int id = from; id < end; id++) {
            if (table.isLive(id) && matches(id)) {
                return id;
            }
        }
        return SubjectTable.NONE;
    }

    /** The lowest matching id that is not below {@code from}, or {@link SubjectTable#NONE}. */
    public int next(int from) {
        if (all) {
            return nextLive(from);
        }
        if (literal) {
            return nextLiteral(from);
        }
        catchUp(Integer.MAX_VALUE);
        IndexedMatches indexed = index();
        return indexed == null ? bits().next(from) : indexed.next(from);
    }

    /** How many messages the matching subjects have. */
    public long messages() {
        long sum = 0;
        for (int id = next(0); id != SubjectTable.NONE; id = next(id + 1)) {
            sum += table.count(id);
        }
        return sum;
    }

    /** Whether at most {@code most} subjects match. */
    public boolean isFew(int most) {
        int id = next(0);
        for (int i = 0; i < most && id != SubjectTable.NONE; i++) {
            id = next(id + 1);
        }
        return id == SubjectTable.NONE;
    }

    /** The number of ids that {@link #next} would still have to evaluate. */
    public int unresolved() {
        if (all || literal) {
            return 0;
        }
        IndexedMatches indexed = index();
        return indexed == null ? bits().unresolved() : indexed.backlog();
    }

    /**
     * Evaluates unresolved subjects, so that {@link #next} and {@link #messages} need not.
     *
     * @return the unused budget, as in {@link IncrementalTask#step}
     */
    int prepare(int work) {
        if (all || literal) {
            return work;
        }
        int left = matcher.prepare(work);
        if (left == 0) {
            return 0;
        }
        left = catchUp(left);
        left = index() == null ? bits().resolve(left) : left;
        return unresolved() > 0 ? 0 : Math.max(1, left);
    }

    private int nextLive(int from) {
        for (int id = from; id < table.limit(); id++) {
            if (table.isLive(id)) {
                return id;
            }
        }
        return SubjectTable.NONE;
    }

    private int nextLiteral(int from) {
        if (literalGeneration != table.generation()) {
            findLiterals();
        }
        int found = Arrays.binarySearch(literalIds, from);
        int index = found >= 0 ? found : -found - 1;
        return index < literalIds.length ? literalIds[index] : SubjectTable.NONE;
    }

    private void findLiterals() {
        int[] ids = new int[filters.size()];
        int count = 0;
        for (int i = 0; i < filters.size(); i++) {
            byte[] filter = filters.get(i);
            int id = table.find(filter, 0, filter.length);
            if (id != SubjectTable.NONE) {
                ids[count++] = id;
            }
        }
        literalIds = Arrays.copyOf(ids, count);
        Arrays.sort(literalIds);
        literalGeneration = table.generation();
    }

    /** The index of a wildcard filter; null if it has none, or matches too many subjects for it. */
    private @Nullable IndexedMatches index() {
        if (!isRegistered && !literal && !all && table.size() >= TokenIndexes.SUBJECTS_MIN) {
            isRegistered = true;
            index = IndexedMatches.of(table.indexes(), filters, matcher);
        }
        if (index != null && index.hasOverflowed()) {
            index = null;
        }
        return index;
    }

    /** Indexes new subjects, which may make the index overflow; returns the unused work. */
    private int catchUp(int work) {
        IndexedMatches indexed = index();
        return indexed == null ? work : indexed.catchUp(work);
    }

    private MatchBits bits() {
        if (bits == null) {
            bits = new MatchBits(table, matcher);
        }
        return bits;
    }
}
