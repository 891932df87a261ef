package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What an update does to the {@link Extensions} that it does not mention. An update replaces the whole configuration, and leaving an extension out
 * is also how a program ends it. So it is kept only where the request shows that its sender did not mean that.
 */
public final class ExtensionUpdates {
    /** The field of a consumer that nats-server's tools do not know. */
    public static final String ORDER_FIELD = "max_ack_pending_per_subject";

    private static final String PARTITION = "partition.";
    private static final Set<String> KEPT = Set.of(
            Extensions.DEAD_LETTER,
            Extensions.MAX_ACK_PENDING_PER_SUBJECT,
            Extensions.PARALLEL_KEYS,
            Extensions.MAX_MSGS_PER_SECOND,
            Extensions.MAX_BYTES_PER_SECOND);

    private ExtensionUpdates() {}

    /** The requested stream, with the extensions that it keeps. */
    public static StreamConfig keeping(StreamConfig present, StreamConfig requested) {
        return requested.toBuilder()
                .metadata(keeping(present.metadata(), requested.metadata()))
                .build();
    }

    /**
     * The requested consumer, with the extensions that it keeps. A client that sends back the mark of the order without {@value #ORDER_FIELD} has
     * read the configuration, and does not know the field.
     */
    public static ConsumerConfig keeping(ConsumerConfig present, ConsumerConfig requested, boolean hasOrderField) {
        Map<String, String> metadata = requested.metadata();
        boolean keepsField = !hasOrderField
                && !metadata.containsKey(Extensions.MAX_ACK_PENDING_PER_SUBJECT)
                && !metadata.containsKey(Extensions.PARALLEL_KEYS)
                && (metadata.containsKey(Extensions.IN_FORCE + ORDER_FIELD)
                        || onlySilences(present.metadata(), metadata));
        return requested.toBuilder()
                .metadata(keeping(present.metadata(), metadata))
                .maxAckPendingPerSubject((keepsField ? present : requested).maxAckPendingPerSubject())
                .build();
    }

    private static Map<String, String> keeping(Map<String, String> present, Map<String, String> requested) {
        if (!onlySilences(present, requested)) {
            return requested;
        }
        Map<String, String> metadata = new TreeMap<>(present);
        metadata.keySet().removeIf(key -> !KEPT.contains(key) && !key.startsWith(PARTITION));
        metadata.putAll(requested);
        return metadata;
    }

    /** Whether the metadata is what {@code nats stream edit --metadata broker.silence.…} sends: a new silence, and nothing else. */
    private static boolean onlySilences(Map<String, String> present, Map<String, String> requested) {
        return requested.keySet().stream()
                        .allMatch(key -> key.startsWith(Extensions.SILENCE) || key.startsWith("_nats."))
                && !Extensions.silencesIn(present)
                        .entrySet()
                        .containsAll(Extensions.silencesIn(requested).entrySet());
    }

    /** What an update of a stream ends, each with its consequence and its remedy. */
    public static List<String> endedBy(StreamConfig before, StreamConfig after) {
        List<String> ended = new ArrayList<>();
        if (DeadLetterRules.isSetIn(before.metadata()) && !DeadLetterRules.isSetIn(after.metadata())) {
            ended.add(ofDeadLetters(before.metadata().getOrDefault(Extensions.DEAD_LETTER, "")));
        }
        List<String> lost = before.metadata().keySet().stream()
                .filter(key -> key.startsWith(PARTITION) && !after.metadata().containsKey(key))
                .toList();
        if (before.metadata().containsKey(PARTITION + "of") && !lost.isEmpty()) {
            ended.add(
                    "its partitioning: applications no longer recognize it as a partition. To undo that, restart an application that declares it,"
                            + " or restore the metadata " + Subjects.quote(String.join(", ", lost)));
        }
        return ended;
    }

    /** The same for a consumer of {@code stream}. */
    public static List<String> endedBy(StreamConfig stream, String name, ConsumerConfig before, ConsumerConfig after) {
        List<String> ended = new ArrayList<>();
        String subject = DeadLetterRules.subjectOf(stream, before, name);
        if (subject != null && DeadLetterRules.subjectOf(stream, after, name) == null) {
            ended.add(ofDeadLetters(subject));
        }
        if (isOrderedByKey(before) && !isOrderedByKey(after)) {
            ended.add("its order by key: "
                    + (after.maxAckPending() == 1
                            ? "it delivers one message of all keys at a time"
                            : "messages of one key can be handled at the same time")
                    + ". To undo that, set "
                    + (ParallelKeys.inForce(before) > 0 ? Extensions.PARALLEL_KEYS : ORDER_FIELD) + " again");
        }
        return ended;
    }

    private static String ofDeadLetters(String subject) {
        return "its dead letters: failed messages are no longer kept. To undo that, set the metadata "
                + Extensions.DEAD_LETTER + " to " + Subjects.quote(subject);
    }

    private static boolean isOrderedByKey(ConsumerConfig config) {
        return ParallelKeys.inForce(config) > 0
                || !SubjectLimitRules.inForce(config).isEmpty();
    }
}
