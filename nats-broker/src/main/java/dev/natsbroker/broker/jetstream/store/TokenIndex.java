package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;

/**
 * The ids of a {@link SubjectTable}, hashed by the tokens at fixed positions. All subjects that match {@code device.*.17.>} agree in their first and
 * third token, so they are in one bucket of the index of those positions. New ids are indexed on demand. Owned by the stream's lane.
 *
 * <pre>
 * bucket:  size | ids in ascending order
 * </pre>
 */
final class TokenIndex {
    /** Changing a larger bucket would move too many ids, so it is abandoned. */
    static final int BUCKET_IDS_MAX = 2048;

    private static final int BUCKETS = 1 << 14;
    private static final int[] EMPTY = {0};
    private static final int[] OVERFLOWED = {0};

    private final SubjectTable table;
    private final long positions;
    private final long seed;
    private final int[][] buckets = new int[BUCKETS][];

    /** All lower ids are indexed. */
    private int indexed;

    /** @param positions a bit for each token that is hashed */
    TokenIndex(SubjectTable table, long positions, long seed) {
        this.table = table;
        this.positions = positions;
        this.seed = seed;
        clear();
    }

    /** A bit for each of the first 64 tokens of a filter that is not a wildcard. */
    static long literalPositions(byte[] filter) {
        long literal = 0;
        int start = 0;
        for (long bit = 1; bit != 0 && start < filter.length; bit <<= 1) {
            int end = Subjects.tokenEnd(filter, start, filter.length);
            boolean isWildcard = end == start + 1 && (filter[start] == '*' || filter[start] == '>');
            literal |= isWildcard ? 0 : bit;
            start = end + 1;
        }
        return literal;
    }

    long positions() {
        return positions;
    }

    /** The bucket of a subject, or of the subjects that match a filter with this index's literal positions. */
    int bucketOf(byte[] bytes, int offset, int length) {
        int hash = 0;
        int start = offset;
        for (long left = positions; left != 0 && start < offset + length; left >>>= 1) {
            int end = Subjects.tokenEnd(bytes, start, offset + length);
            if ((left & 1) != 0) {
                hash = Subjects.hash(bytes, start, end - start, seed * 31 + hash * 0x9E3779B97F4A7C15L);
            }
            start = end + 1;
        }
        return hash & BUCKETS - 1;
    }

    /** Whether a bucket has had too many ids, and no longer lists them. */
    boolean hasOverflowed(int bucket) {
        return buckets[bucket] == OVERFLOWED;
    }

    /** The lowest indexed id of a bucket that is not below {@code from} and matches, or {@link SubjectTable#NONE}. */
    int next(int bucket, int from, FilterMatcher matcher) {
        int[] ids = buckets[bucket];
        for (int at = placeOf(ids, from); at <= ids[0]; at++) {
            int id = ids[at];
            if (matcher.matches(table.array(id), table.offset(id), table.length(id))) {
                return id;
            }
        }
        return SubjectTable.NONE;
    }

    /** The number of ids that are not indexed yet. */
    int backlog() {
        return table.limit() - indexed;
    }

    /** Indexes up to {@code work} new ids; returns the unused work. */
    int catchUp(int work) {
        int left = work;
        for (; left > 0 && backlog() > 0; left--) {
            int id = indexed++;
            if (table.isLive(id)) {
                added(id);
            }
        }
        return left;
    }

    /** Called when an id has got a subject. */
    void added(int id) {
        if (id < indexed) {
            int bucket = bucketOf(id);
            buckets[bucket] = with(buckets[bucket], id);
        }
    }

    /** Called before an id loses its subject. */
    void removing(int id) {
        if (id < indexed) {
            int bucket = bucketOf(id);
            buckets[bucket] = without(buckets[bucket], id);
        }
    }

    /** Called when all ids are invalidated. */
    void clear() {
        Arrays.fill(buckets, EMPTY);
        indexed = 0;
    }

    private int bucketOf(int id) {
        return bucketOf(table.array(id), table.offset(id), table.length(id));
    }

    private static int[] with(int[] bucket, int id) {
        int size = bucket[0];
        if (bucket == OVERFLOWED || size == BUCKET_IDS_MAX) {
            return OVERFLOWED;
        }
        int[] ids = size + 1 < bucket.length ? bucket : Arrays.copyOf(bucket, 2 * bucket.length + 1);
        int at = placeOf(ids, id);
        System.arraycopy(ids, at, ids, at + 1, size + 1 - at);
        ids[at] = id;
        ids[0]++;
        return ids;
    }

    private static int[] without(int[] ids, int id) {
        if (ids == OVERFLOWED) {
            return ids;
        }
        int at = placeOf(ids, id);
        System.arraycopy(ids, at + 1, ids, at, ids[0] - at);
        ids[0]--;
        // Otherwise every bucket would keep the largest size that it ever had.
        return ids.length > 8 * (ids[0] + 1) ? Arrays.copyOf(ids, ids.length / 2) : ids;
    }

    private static int placeOf(int[] ids, int id) {
        int found = Arrays.binarySearch(ids, 1, ids[0] + 1, id);
        return found >= 0 ? found : -found - 1;
    }
}
