package dev.natsbroker.broker.jetstream.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TokenIndex}es of a {@link SubjectTable}. One is created when several filters have their wildcards at the same positions, as those of a
 * consumer for each device have. Without it, each of them would examine all subjects. Owned by the stream's lane.
 */
final class TokenIndexes {
    /** Fewer subjects are examined quickly enough. */
    static final int SUBJECTS_MIN = 1024;

    /** The number of filters with the same literal positions that justifies an index. */
    private static final int FILTERS_MIN = 8;

    // Clients choose the filters, so these bound the memory.
    private static final int INDEXES_MAX = 8;
    private static final int COUNTED_MAX = 64;

    private final SubjectTable table;
    private final long seed;
    private final List<TokenIndex> indexes = new ArrayList<>();
    private final Map<Long, Integer> filtersByPositions = new HashMap<>();

    TokenIndexes(SubjectTable table, long seed) {
        this.table = table;
        this.seed = seed;
    }

    /** Counts a new filter, and returns its index if it has one. */
    @Nullable
    TokenIndex register(byte[] filter) {
        long positions = TokenIndex.literalPositions(filter);
        for (TokenIndex index : indexes) {
            if (index.positions() == positions) {
                return index;
            }
        }
        if (positions == 0 || indexes.size() == INDEXES_MAX || count(positions) < FILTERS_MIN) {
            return null;
        }
        TokenIndex index = new TokenIndex(table, positions, seed);
        indexes.add(index);
        return index;
    }

    private int count(long positions) {
        if (filtersByPositions.size() == COUNTED_MAX) {
            filtersByPositions.clear();
        }
        return filtersByPositions.merge(positions, 1, Integer::sum);
    }

    void added(int id) {
        for (int i = 0; i < indexes.size(); i++) {
            indexes.get(i).added(id);
        }
    }

    void removing(int id) {
        for (int i = 0; i < indexes.size(); i++) {
            indexes.get(i).removing(id);
        }
    }

    void clear() {
        indexes.forEach(TokenIndex::clear);
    }
}
