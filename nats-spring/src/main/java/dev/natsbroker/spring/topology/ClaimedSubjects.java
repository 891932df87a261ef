package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that the releases of an application have asked a consumer for, as its metadata records them. A starter up to 0.5.0 or an operator
 * changes the filter and leaves this record, which so tells a lost subject from one that was dropped on purpose.
 *
 * @param sequence up to this stream sequence, the consumer is known not to have lost any
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ClaimedSubjects(SubjectFilters subjects, long sequence) {
    /** Null if the consumer has no such record. */
    public static @Nullable ClaimedSubjects in(ConsumerConfiguration consumer) {
        return in(consumer, StarterMetadata.SUBJECTS);
    }

    /** The subjects that the consumer has, or has lost without being meant to. */
    public static SubjectFilters withFilterOf(ConsumerConfiguration consumer) {
        ClaimedSubjects claimed = in(consumer);
        SubjectFilters filter = SubjectFilters.of(consumer);
        return claimed == null ? filter : filter.and(claimed.subjects);
    }

    static @Nullable ClaimedSubjects in(ConsumerConfiguration consumer, StarterMetadata key) {
        List<String> words = List.of(key.in(consumer.getMetadata(), "").split(" ", -1));
        return words.get(0).matches("\\d{1,18}")
                ? new ClaimedSubjects(SubjectFilters.of(words.subList(1, words.size())), Long.parseLong(words.get(0)))
                : null;
    }

    public ConsumerConfiguration addTo(ConsumerConfiguration consumer) {
        return addTo(consumer, StarterMetadata.SUBJECTS);
    }

    ConsumerConfiguration addTo(ConsumerConfiguration consumer, StarterMetadata key) {
        return ConsumerMetadata.with(consumer, key.key(), sequence + " " + String.join(" ", subjects.subjects()));
    }
}
