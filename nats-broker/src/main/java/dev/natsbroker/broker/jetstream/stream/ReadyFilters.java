package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives a consumer that is being created or updated the {@link ReadyFilter} that was prepared for it. Owned by the lane. */
public final class ReadyFilters {
    private @Nullable ReadyFilter current;

    ReadyFilters() {}

    /** Runs {@code change} with {@code ready} as the prepared filter. */
    <T> T during(ReadyFilter ready, Supplier<T> change) {
        current = ready;
        try {
            return change.get();
        } finally {
            current = null;
        }
    }

    /** The filter for these subjects: the prepared one, or else a new one. */
    public SubjectFilter filterOf(List<String> filters) {
        ReadyFilter ready = current;
        return ready != null && ready.isOf(filters) ? ready.filter() : SubjectFilter.of(filters);
    }

    /** The index of the first filter of a consumer that another one covers, or -1. */
    int coveredFilterOf(ConsumerConfig wanted) {
        ReadyFilter ready = current;
        return ready != null && ready.isOf(wanted.filters())
                ? ready.covered()
                : ConsumerConfigRules.coveredFilter(wanted);
    }

    /** The prepared filter if it has the last message of each subject, or else null. */
    public @Nullable ReadyFilter withLasts() {
        ReadyFilter ready = current;
        return ready != null && ready.end() >= 0 ? ready : null;
    }
}
