package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.topology.ConsumerMetadata;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The methods of a listener class, which it records in its consumer's metadata. So an instance that has no method for a message can tell whether
 * another release has one.
 *
 * @param own for each method and subject, the subject and then what else chooses the method, after a space; empty unless the listener is a class
 */
public record ClaimedMethods(Set<String> own) {
    public static final ClaimedMethods NONE = new ClaimedMethods(Set.of());

    /** The methods that only other releases have. */
    List<String> ofOthers(ConsumerConfiguration consumer) {
        return in(consumer).stream().filter(method -> !own.contains(method)).toList();
    }

    boolean areIn(ConsumerConfiguration consumer) {
        return in(consumer).containsAll(own);
    }

    ConsumerConfiguration addTo(ConsumerConfiguration consumer, boolean overwrites) {
        Set<String> all = new TreeSet<>(own);
        if (!overwrites) {
            all.addAll(in(consumer));
        }
        return ConsumerMetadata.with(
                consumer, StarterMetadata.METHODS.key(), all.isEmpty() ? null : String.join("\n", all));
    }

    private static Set<String> in(ConsumerConfiguration consumer) {
        return StarterMetadata.METHODS.in(consumer.getMetadata(), "").lines().collect(Collectors.toSet());
    }
}
