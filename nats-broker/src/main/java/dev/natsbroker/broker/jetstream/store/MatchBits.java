package dev.natsbroker.broker.jetstream.store;

import java.util.Arrays;

/**
 * Caches which ids of a {@link SubjectTable} match a filter. Each subject is evaluated once, on demand: one bit records whether it is resolved,
 * another whether it matches. Ids that were reassigned to other subjects are invalidated before the next query. Owned by the stream's lane.
 */
final class MatchBits {
    private static final int WORD_BITS = 6;

    private final SubjectTable table;
    private final FilterMatcher matcher;
    private long[] known = {};
    private long[] matching = {};
    /** The non-empty words of {@link #matching}, so that a few matches among millions are found quickly. */
    private long[] filled = {};
    /** All lower ids are resolved. */
    private int resolved;

    private long seenReuses;
    private long seenEpoch;

    MatchBits(SubjectTable table, FilterMatcher matcher) {
        this.table = table;
        this.matcher = matcher;
        this.seenReuses = table.reuses();
        this.seenEpoch = table.epoch();
    }

    boolean matches(int id) {
        refresh();
        return isKnown(id) ? (matching[id >>> WORD_BITS] >>> id & 1) != 0 : look(id);
    }

    int unresolved() {
        refresh();
        return table.limit() - resolved;
    }

    /** Evaluates up to {@code work} ids; returns the unused work. A free id gets its bits when it is reused. */
    int resolve(int work) {
        refresh();
        int left = work;
        for (int limit = table.limit(); left > 0 && resolved < limit; left--) {
            int id = resolved++;
            if (!isKnown(id) && table.isLive(id)) {
                look(id);
            }
        }
        return left;
    }

    /** The lowest matching id that is not below {@code from}, or {@link SubjectTable#NONE}. */
    int next(int from) {
        resolve(Integer.MAX_VALUE);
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
