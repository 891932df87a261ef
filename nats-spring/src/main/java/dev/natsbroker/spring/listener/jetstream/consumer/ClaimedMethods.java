package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.support.StarterMetadata;
import dev.natsbroker.spring.support.SubjectMatcher;
import dev.natsbroker.spring.topology.ConsumerMetadata;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The methods of a listener class, which it records in its consumer's metadata. So an instance that has no method for a message can tell whether
 * another release has one.
 *
 * @param own for each method and subject, the subject and then what else chooses the method, after a space; empty unless the listener is a class
 */
public record ClaimedMethods(Set<String> own) {
    public static final ClaimedMethods NONE = new ClaimedMethods(Set.of());

    private static final Logger log = LoggerFactory.getLogger(ClaimedMethods.class);

    /** Whether another release has a method for this subject that this one lacks. */
    boolean hasOtherFor(String subject, ConsumerConfiguration consumer) {
        return in(consumer).stream()
                .anyMatch(method -> !own.contains(method) && SubjectMatcher.covers(method.split(" ", 2)[0], subject));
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

    /** Adds them to an existing consumer. A refusal is no failure, because the listener's user has never needed to update it. */
    ConsumerInfo align(JetStreamManagement jetStream, ConsumerInfo info) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        try {
            return areIn(consumer) ? info : jetStream.updateConsumer(info.getStreamName(), addTo(consumer, false));
        } catch (IOException | JetStreamApiException e) {
            log.warn(
                    "Consumer '{}' of stream '{}' cannot record the methods of its listener, so a release that lacks one dead-letters its messages: {}",
                    info.getName(),
                    info.getStreamName(),
                    e.getMessage());
            return info;
        }
    }

    private static Set<String> in(ConsumerConfiguration consumer) {
        return StarterMetadata.METHODS.in(consumer.getMetadata(), "").lines().collect(Collectors.toSet());
    }
}
