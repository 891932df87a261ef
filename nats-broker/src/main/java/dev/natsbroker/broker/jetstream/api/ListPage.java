package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.json.JsonObject;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A page of a sorted list.
 *
 * @param items what is shown
 * @param total how many there are
 * @param offset the index of the first item
 * @param limit the maximum page size
 */
record ListPage<T>(List<T> items, int total, int offset, int limit) {
    /** Names on one page. */
    static final int NAMES = 1024;
    /** Infos on one page. */
    static final int INFOS = 256;
    /** The paging members of an error response. */
    static final Paging ZERO = new Paging(0, 0, 0);

    /** The page that begins at {@code offset}, clamped to the list. */
    static <T> ListPage<T> of(List<T> all, long offset, int limit) {
        int start = (int) Math.max(0, Math.min(offset, all.size()));
        return new ListPage<>(all.subList(start, Math.min(all.size(), start + limit)), all.size(), start, limit);
    }

    /** This page, truncated before the item at which the total {@code weight} exceeds the limit; the first item always stays. */
    ListPage<T> upTo(long weightMax, ToLongFunction<T> weight) {
        long sum = 0;
        for (int i = 0; i < items.size(); i++) {
            sum += weight.applyAsLong(items.get(i));
            if (sum > weightMax && i > 0) {
                return new ListPage<>(items.subList(0, i), total, offset, i);
            }
        }
        return this;
    }

    /** The JSON members that describe the page. */
    Paging paging() {
        return new Paging(total, offset, limit);
    }

    /** The members of an error response to a request for a list. */
    static JsonObject none(String name, @Nullable List<?> items) {
        return new JsonObject().inline(ZERO).with(name, items);
    }

    record Paging(int total, int offset, int limit) {}
}
