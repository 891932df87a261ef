package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.support.StarterMetadata;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives a new partition the durable consumers of its parent before its first message. An application that is not running would otherwise miss messages,
 * with interest retention or the deliver policy {@code new}. Calls block.
 */
record PartitionConsumers(Connection connection, JetStreamManagement jetStream, Partitioning target) {
    /** Refuses consumers whose listeners could not go on. */
    void check(List<ConsumerInfo> ofParent, int parent, List<Integer> children)
            throws IOException, JetStreamApiException {
        for (ConsumerConfiguration consumer : durablesAmong(ofParent)) {
            DeliverPolicy start = consumer.getDeliverPolicy();
            if (start == DeliverPolicy.ByStartSequence || start == DeliverPolicy.Last) {
                throw refusal(
                        consumer,
                        "has the deliver policy " + start
                                + ", but each partition has its own sequences; replace it by one with a start time");
            }
            if (parent == Partitioning.UNDIVIDED && hasOtherOrder(consumer)) {
                throw refusal(consumer, "is ordered by another key; partition the stream by that key");
            }
            for (int child : children) {
                String subject = deadLetterSubject(consumer, parent, child);
                if (subject != null && jetStream.getStreamNames(subject).isEmpty()) {
                    throw refusal(
                            consumer,
                            "would have dead letters on '" + subject + "'; first add such subjects to their stream");
                }
            }
        }
    }

    private boolean hasOtherOrder(ConsumerConfiguration consumer) {
        String rules = BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.inForce(consumer.getMetadata());
        if (rules == null) {
            return target.keyName() != null && BrokerMetadata.PARALLEL_KEYS.configured(consumer.getMetadata()) != null;
        }
        return !JsonParser.parseUnchecked(rules).array.stream().allMatch(this::includesPartitionKey);
    }

    private boolean includesPartitionKey(JsonValue rule) {
        String filter = JsonValueUtils.readString(rule, "filter_subject", ">");
        List<String> tokens = List.of(filter.split("\\.", -1));
        List<Long> wildcards = JsonValueUtils.readLongList(rule, "wildcards");
        return target.keyName() != null
                && target.keyTokensOf(filter).stream()
                        .allMatch(key -> key < tokens.size()
                                && tokens.get(key).equals("*")
                                && wildcards.contains((long) Collections.frequency(tokens.subList(0, key + 1), "*")));
    }

    void copy(int parent, int child) throws IOException, JetStreamApiException {
        List<String> present = namesIn(child);
        for (ConsumerConfiguration consumer : durablesAmong(allOf(parent))) {
            try {
                if (!present.contains(consumer.getDurable())) {
                    jetStream.createConsumer(target.streamOf(child), copyOf(consumer, parent, child));
                }
            } catch (JetStreamApiException e) {
                if (!namesIn(child).contains(consumer.getDurable())) { // another instance may be ahead
                    throw e;
                }
            }
        }
    }

    private ConsumerConfiguration copyOf(ConsumerConfiguration consumer, int parent, int child) {
        Map<String, String> metadata =
                withoutServerKeys(withoutSequences(consumer).getMetadata());
        String deadLetters = deadLetterSubject(consumer, parent, child);
        return ConsumerConfiguration.builder(consumer)
                .metadata(deadLetters == null ? metadata : BrokerMetadata.DEAD_LETTER.with(metadata, deadLetters))
                .deliverSubject(consumer.getDeliverSubject() == null ? null : connection.createInbox())
                .build();
    }

    /** Those of the parent mean nothing in a new partition. */
    private static ConsumerConfiguration withoutSequences(ConsumerConfiguration consumer) {
        ClaimedSubjects claimed = ClaimedSubjects.in(consumer);
        ConsumerConfiguration copy = ConsumerMetadata.with(consumer, StarterMetadata.DROPPED_SUBJECTS.key(), null);
        return claimed == null ? copy : new ClaimedSubjects(claimed.subjects(), 0).addTo(copy);
    }

    static Map<String, String> withoutServerKeys(Map<String, String> metadata) {
        Map<String, String> own = new TreeMap<>(metadata);
        own.keySet().removeIf(key -> key.startsWith("_nats.") || key.startsWith("broker.in_force."));
        return own;
    }

    /** Null unless the consumer's subject for dead letters names its stream. */
    private @Nullable String deadLetterSubject(ConsumerConfiguration consumer, int parent, int child) {
        String subject = Objects.requireNonNullElse(BrokerMetadata.DEAD_LETTER.configured(consumer.getMetadata()), "");
        List<String> tokens = Arrays.asList(subject.split("\\.", -1));
        return Collections.replaceAll(tokens, target.streamOf(parent), target.streamOf(child))
                ? String.join(".", tokens)
                : null;
    }

    private static List<ConsumerConfiguration> durablesAmong(List<ConsumerInfo> all) {
        return all.stream()
                .map(ConsumerInfo::getConsumerConfiguration)
                .filter(consumer -> consumer.getDurable() != null)
                .toList();
    }

    /** A list with the configurations would leave out those without a leader. */
    List<ConsumerInfo> allOf(int number) throws IOException, JetStreamApiException {
        List<ConsumerInfo> found = new ArrayList<>();
        for (String name : namesIn(number)) {
            try {
                found.add(jetStream.getConsumerInfo(target.streamOf(number), name));
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() != ErrorCodes.CONSUMER_NOT_FOUND) {
                    throw e;
                }
            }
        }
        return found;
    }

    private List<String> namesIn(int number) throws IOException, JetStreamApiException {
        return jetStream.getConsumerNames(target.streamOf(number));
    }

    private TopologyException refusal(ConsumerConfiguration consumer, String why) {
        return PartitionChangeRules.refusal(target, "its consumer '" + consumer.getDurable() + "' " + why);
    }
}
