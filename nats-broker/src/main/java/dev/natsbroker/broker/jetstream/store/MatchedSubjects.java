package dev.natsbroker.broker.jetstream.store;

import java.util.Arrays;
import java.util.List;

/**
 * The ids of a {@link SubjectTable} that match a filter. Owned by the stream's lane. Each subject is evaluated once, on demand: one bit
 * records whether it is resolved, another whether it matches. Ids that were reassigned to other subjects are invalidated before the next
 * query.
 */
public final class MatchedSubjects {
    private static final int WORD_BITS = 6;

    private final SubjectTable table;
    /** Not the filter itself: it is the weak key under which the table keeps this object. */
    private final List<byte[]> filters;

    private final FilterMatcher matcher;

    private final boolean all;
    private final boolean literal;
    private long[] known = {};
    private long[] matching = {};
    /** The non-empty words of {@link #matching}, so that a few matches among millions are found quickly. */
    private long[] filled = {};
    /** All lower ids are resolved. */
    private int resolved;

    /** The ids of literal filters, ascending, as of a generation of the table. */
    private int[] literalIds = {};

    private long literalGeneration = -1;
    private long seenReuses;
    private long seenEpoch;

    MatchedSubjects(SubjectTable table, SubjectFilter filter) {
        this.table = table;
        this.filters = filter.filters();
        this.matcher = filter.matcher();
        this.all = filter.isAll();
        this.literal = filter.isLiteral();
        this.seenReuses = table.reuses();
        this.seenEpoch = table.epoch();
    }

    /** Whether the subject with this id, which must be live, matches. */
    public boolean matches(int id) {
        if (all) {
            return true;
        }
        refresh();
        int word = id >>> WORD_BITS;
        if (word >= known.length || (known[word] >>> id & 1) == 0) {
            return look(id);
        }
        return (matching[word] >>> id & 1) != 0;
    }

    /** Like {@link #next}, but examines only ids below {@code end}. */
    int next(int from, int end) {
        if (literal) {
            int id = nextLiteral(from);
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
        refresh();
        return literal ? nextLiteral(from) : nextResolved(from);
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
        refresh();
        return table.limit() - resolved;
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
        refresh();
        int limit = table.limit();
        while (left > 0 && resolved < limit) {
            int id = resolved++;
            if (!isKnown(id) && table.isLive(id)) {
                look(id);
            }
            left--;
        }
        return resolved < limit ? 0 : Math.max(1, left);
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

    private int nextResolved(int from) {
        resolveAll();
        int word = from >>> WORD_BITS;
        int id = word < matching.length ? nextIn(word, -1L << from) : SubjectTable.NONE;
        while (id == SubjectTable.NONE) {
            word = nextWord(word + 1);
            if (word < 0) {
                return SubjectTable.NONE;
            }
            id = nextIn(word, -1L);
        }
        return id;
    }

    /** The lowest live id in a word, among those that {@code mask} selects. Clears the free ids that it passes. */
    private int nextIn(int word, long mask) {
        for (long bits = matching[word] & mask; bits != 0; bits &= bits - 1) {
            int id = (word << WORD_BITS) + Long.numberOfTrailingZeros(bits);
            if (table.isLive(id)) {
                return id;
            }
            forget(id);
        }
        return SubjectTable.NONE;
    }

    /** The next word of {@link #matching} that is not empty, or -1. */
    private int nextWord(int from) {
        int at = from >>> WORD_BITS;
        if (at >= filled.length) {
            return -1;
        }
        long bits = filled[at] & -1L << from;
        while (bits == 0) {
            if (++at == filled.length) {
                return -1;
            }
            bits = filled[at];
        }
        return (at << WORD_BITS) + Long.numberOfTrailingZeros(bits);
    }

    private void resolveAll() {
        int limit = table.limit();
        for (int id = resolved; id < limit; id++) {
            if (!isKnown(id) && table.isLive(id)) {
                look(id);
            }
        }
        // a free id below the mark gets its bits when it is reused
        resolved = limit;
    }

    private boolean isKnown(int id) {
        int word = id >>> WORD_BITS;
        return word < known.length && (known[word] >>> id & 1) != 0;
    }

    private boolean look(int id) {
        int word = id >>> WORD_BITS;
        if (word >= known.length) {
            int words = Math.max(word + 1, Math.min(known.length * 2, (table.limit() >>> WORD_BITS) + 1));
            known = Arrays.copyOf(known, words);
            matching = Arrays.copyOf(matching, words);
            filled = Arrays.copyOf(filled, (words >>> WORD_BITS) + 1);
        }
        boolean match = matcher.matches(table.array(id), table.offset(id), table.length(id));
        known[word] |= 1L << id;
        if (match) {
            matching[word] |= 1L << id;
            filled[word >>> WORD_BITS] |= 1L << word;
        } else {
            unmatch(id);
        }
        return match;
    }

    private void unmatch(int id) {
        int word = id >>> WORD_BITS;
        matching[word] &= ~(1L << id);
        if (matching[word] == 0) {
            filled[word >>> WORD_BITS] &= ~(1L << word);
        }
    }

    /** Invalidates an id, so that its next subject is evaluated anew. */
    private void forget(int id) {
        known[id >>> WORD_BITS] &= ~(1L << id);
        unmatch(id);
    }

    private void refresh() {
        if (seenReuses != table.reuses() || seenEpoch != table.epoch()) {
            forgetReused();
        }
    }

    private void forgetReused() {
        boolean forgetAll = seenEpoch != table.epoch();
        for (long number = seenReuses; number < table.reuses() && !forgetAll; number++) {
            int id = table.reused(number);
            forgetAll = id == SubjectTable.NONE;
            if (!forgetAll && (id < resolved || isKnown(id))) {
                relook(id);
            }
        }
        if (forgetAll) {
            known = new long[0];
            matching = new long[0];
            filled = new long[0];
            resolved = 0;
        }
        seenReuses = table.reuses();
        seenEpoch = table.epoch();
    }

    private void relook(int id) {
        if (table.isLive(id)) {
            look(id);
        } else if (isKnown(id)) {
            forget(id);
        }
    }
}
