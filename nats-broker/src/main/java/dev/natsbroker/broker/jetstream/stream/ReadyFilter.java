package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.IncrementalTasks;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The filter of a consumer that is about to be created or updated, prepared in steps. Used on the stream's lane, except for
 * {@link #sort}.
 */
public final class ReadyFilter {
    private final ReadyFilters filters;
    private final ReadableStore store;
    private final List<String> names;
    private final SubjectFilter filter;
    private final int covered;
    private final @Nullable LastOfSubjects lasts;
    private long[] sorted = {};

    /** @param covered see {@link dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules#coveredFilter} */
    ReadyFilter(
            ReadyFilters filters,
            ReadableStore store,
            List<String> names,
            SubjectFilter filter,
            int covered,
            @Nullable LastOfSubjects lasts) {
        this.filters = filters;
        this.store = store;
        this.names = names;
        this.filter = filter;
        this.covered = covered;
        this.lasts = lasts;
    }

    /** Whether {@link #sort} takes so long that the lane should not do it. */
    public boolean isLong() {
        return lasts != null && lasts.count() > IncrementalTasks.TURN;
    }

    /** Sorts the last sequences. Called before {@link #during}, on any thread that may block. */
    public ReadyFilter sort() {
        if (lasts != null) {
            sorted = lasts.sorted();
        }
        return this;
    }

    /** Runs {@code change}, during which the stream gives this filter to the consumer. */
    public <T> T during(Supplier<T> change) {
        return filters.during(this, change);
    }

    boolean isOf(List<String> subjects) {
        return names.equals(subjects);
    }

    public SubjectFilter filter() {
        return filter;
    }

    int covered() {
        return covered;
    }

    /** The sequence up to which {@link #lasts} were searched, or -1 if they were not. */
    public long end() {
        return lasts == null ? -1 : lasts.end();
    }

    /** The last sequence of each subject in ascending order, without messages that were removed meanwhile. */
    public long[] lasts() {
        int count = 0;
        for (long sequence : sorted) {
            if (store.has(sequence)) {
                sorted[count++] = sequence;
            }
        }
        return Arrays.copyOf(sorted, count);
    }
}
