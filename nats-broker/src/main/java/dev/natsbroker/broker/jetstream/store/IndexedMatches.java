package dev.natsbroker.broker.jetstream.store;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the subjects of a few wildcard filters in their buckets of {@link TokenIndex}es, without memory for each subject. Owned by the stream's lane. */
final class IndexedMatches {
    private static final int FILTERS_MAX = 8;

    private record Bucket(TokenIndex index, int number) {}

    private final Bucket[] buckets;
    private final FilterMatcher matcher;

    private IndexedMatches(Bucket[] buckets, FilterMatcher matcher) {
        this.buckets = buckets;
        this.matcher = matcher;
    }

    /** Returns null unless each filter has an index. */
    static @Nullable IndexedMatches of(TokenIndexes indexes, List<byte[]> filters, FilterMatcher matcher) {
        if (filters.size() > FILTERS_MAX) {
            return null;
        }
        List<Bucket> buckets = new ArrayList<>();
        for (byte[] filter : filters) {
            TokenIndex index = indexes.register(filter);
            if (index != null) {
                buckets.add(new Bucket(index, index.bucketOf(filter, 0, filter.length)));
            }
        }
        return buckets.size() == filters.size() ? new IndexedMatches(buckets.toArray(Bucket[]::new), matcher) : null;
    }

    /** Whether a bucket no longer lists its subjects, so that {@link #next} would miss some. */
    boolean hasOverflowed() {
        for (Bucket bucket : buckets) {
            if (bucket.index.hasOverflowed(bucket.number)) {
                return true;
            }
        }
        return false;
    }

    /** The number of ids that {@link #catchUp} has yet to index. */
    int backlog() {
        int most = 0;
        for (Bucket bucket : buckets) {
            most = Math.max(most, bucket.index.backlog());
        }
        return most;
    }

    /** See {@link TokenIndex#catchUp}. */
    int catchUp(int work) {
        int left = work;
        for (Bucket bucket : buckets) {
            left = bucket.index.catchUp(left);
        }
        return left;
    }

    /** The lowest indexed id that matches and is not below {@code from}, or {@link SubjectTable#NONE}. */
    int next(int from) {
        int lowest = SubjectTable.NONE;
        for (Bucket bucket : buckets) {
            int id = bucket.index.next(bucket.number, from, matcher);
            if (id != SubjectTable.NONE && (lowest == SubjectTable.NONE || id < lowest)) {
                lowest = id;
            }
        }
        return lowest;
    }
}
