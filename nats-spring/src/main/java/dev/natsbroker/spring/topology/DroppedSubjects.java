package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.api.ConsumerConfiguration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that an overwrite, or another consumer of a work queue, has taken from a consumer, as its metadata records them. A server goes on delivering their unacknowledged
 * messages, and only this record lets a listener skip those.
 *
 * @param sequence the last stream sequence that such a message can have
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record DroppedSubjects(SubjectFilters subjects, long sequence) {
    /** Stands for the sequence until the consumer has its new filter. */
    static final long UNKNOWN_SEQUENCE = 999_999_999_999_999_999L;

    /** Null if the consumer has no such record. */
    public static @Nullable DroppedSubjects in(ConsumerConfiguration consumer) {
        ClaimedSubjects former = ClaimedSubjects.in(consumer, StarterMetadata.DROPPED_SUBJECTS);
        return former == null ? null : new DroppedSubjects(former.subjects(), former.sequence());
    }

    ConsumerConfiguration addTo(ConsumerConfiguration consumer) {
        return new ClaimedSubjects(subjects, sequence).addTo(consumer, StarterMetadata.DROPPED_SUBJECTS);
    }

    /** The consumer with the sequence that its record lacks; null if it lacks none. */
    static @Nullable ConsumerConfiguration endedAt(ConsumerConfiguration consumer, long sequence) {
        DroppedSubjects dropped = in(consumer);
        return dropped != null && dropped.sequence == UNKNOWN_SEQUENCE
                ? new DroppedSubjects(dropped.subjects, sequence).addTo(consumer)
                : null;
    }
}
