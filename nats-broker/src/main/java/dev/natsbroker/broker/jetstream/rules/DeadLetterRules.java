package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.subject.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves and validates the subjects of dead letters.
 *
 * <p>A key takes effect only if the permissions of whoever set it were checked. Servers before 0.3.0 and nats-server store it unchecked. So a
 * checked key is stored with {@code _nats.level}, which no request can set, and one that is known to be unchecked with a mark that the next
 * update removes. Release 0.3.0 has checked its keys, and stored neither.
 */
public final class DeadLetterRules {
    private static final String NONE = "none";
    private static final String SUSPENDED = Extensions.IN_FORCE + "suspended";
    private static final String STREAM = "{stream}";
    private static final String CONSUMER = "{consumer}";
    private static final int LENGTH_MAX = 1_024;

    private DeadLetterRules() {}

    /** The subject for the dead letters of a consumer; null if it writes none. */
    public static @Nullable String subjectOf(StreamConfig stream, ConsumerConfig config, String name) {
        Map<String, String> metadata = takesDefault(config) ? stream.metadata() : config.metadata();
        String template = templateOf(metadata, stream.name());
        boolean isSuspended = isSuspended(metadata) || isSuspended(config.metadata()) && !isChecked(metadata);
        return template == null || isSuspended || !appliesTo(config) || MigrationMark.isOn(stream)
                ? null
                : template.replace(CONSUMER, name);
    }

    /** Whether a consumer has the dead letter subject of its stream, if that has one. */
    public static boolean takesDefault(ConsumerConfig config) {
        return appliesTo(config) && !config.metadata().containsKey(Extensions.DEAD_LETTER);
    }

    /** Whether the metadata has a subject that is neither known to be checked nor suspended. */
    public static boolean isDoubtful(Map<String, String> metadata) {
        return isSetIn(metadata) && !isChecked(metadata) && !isSuspended(metadata);
    }

    /** Whether that holds for the subject that a consumer has in force. */
    public static boolean isDoubtful(StreamConfig stream, ConsumerConfig config) {
        return subjectOf(stream, config, "") != null
                && isDoubtful(takesDefault(config) ? stream.metadata() : config.metadata());
    }

    /** Why a consumer writes no dead letters although it or its stream names a subject; empty if that is not so. */
    public static String suspensionOf(StreamConfig stream, ConsumerConfig config) {
        boolean isNamed = isSetIn(takesDefault(config) ? stream.metadata() : config.metadata());
        return isNamed && appliesTo(config) && !MigrationMark.isOn(stream) && subjectOf(stream, config, "") == null
                ? "another server has stored " + Extensions.DEAD_LETTER + " without checking permissions; update the "
                        + (takesDefault(config) ? "stream" : "consumer")
                        + " as a user with permission to publish to that subject"
                : "";
    }

    /** Whether the metadata names a subject. */
    public static boolean isSetIn(Map<String, String> metadata) {
        return templateOf(metadata, "") != null;
    }

    private static boolean isChecked(Map<String, String> metadata) {
        return metadata.containsKey(ApiLevel.SERVER_LEVEL_KEY);
    }

    static boolean isSuspended(Map<String, String> metadata) {
        return metadata.containsKey(SUSPENDED);
    }

    /** The metadata with the mark by which dead letters have no effect until the next update. */
    public static Map<String, String> suspended(Map<String, String> metadata) {
        Map<String, String> marked = new TreeMap<>(metadata);
        marked.remove(ApiLevel.SERVER_LEVEL_KEY);
        marked.put(SUSPENDED, Extensions.DEAD_LETTER);
        return marked;
    }

    /** The metadata that another server has stored, with its subject suspended. */
    public static Map<String, String> ofOtherServer(Map<String, String> metadata) {
        return isSetIn(metadata) ? suspended(metadata) : metadata;
    }

    /**
     * A filter for all subjects that the metadata can send dead letters to; null if there are none.
     *
     * @param consumer the consumer's name, or empty for any
     */
    public static @Nullable String filterOf(Map<String, String> metadata, String stream, String consumer) {
        String template = templateOf(metadata, stream);
        if (template == null) {
            return null;
        }
        return consumer.isEmpty()
                ? template.replaceAll("[^.]*\\{consumer}[^.]*", "*")
                : template.replace(CONSUMER, consumer);
    }

    /** The valid value of the key, with the stream's name filled in. */
    static @Nullable String templateOf(Map<String, String> metadata, String stream) {
        String template = metadata.getOrDefault(Extensions.DEAD_LETTER, NONE);
        return template.equals(NONE) || !isValid(template) ? null : template.replace(STREAM, stream);
    }

    /** The subjects of the server and of replies begin with $ or _, and so may a name. */
    private static boolean isValid(String template) {
        String sample = template.replace(STREAM, "_").replace(CONSUMER, "_");
        return template.length() <= LENGTH_MAX
                && sample.matches("(?![$_])[^{}\\s]+")
                && Subjects.isValid(sample)
                && Subjects.isLiteral(sample);
    }

    private static boolean appliesTo(ConsumerConfig config) {
        return config.ackPolicy() == AckPolicy.EXPLICIT && !config.direct() && !config.sourcing();
    }

    static void check(ConsumerConfig config) {
        check(config.metadata());
        if (!appliesTo(config) && templateOf(config.metadata(), "") != null) {
            throw Extensions.rejection(
                    Extensions.DEAD_LETTER, "the ack policy must be explicit, and the consumer must not feed a stream");
        }
    }

    static void check(Map<String, String> metadata) {
        String template = metadata.get(Extensions.DEAD_LETTER);
        if (template != null && !isValid(template)) {
            throw Extensions.rejection(
                    Extensions.DEAD_LETTER,
                    Subjects.quote(template) + " must be none, or a subject such as dead.{stream}.{consumer}: at most "
                            + LENGTH_MAX + " characters, no wildcards, and no $, _ or placeholder at its start");
        }
    }

    /** Fails if dead letters on {@code filter} return to {@code origin}: at once, or by the sources and dead letter defaults of other streams. */
    public static void requireNoLoop(String filter, StreamConfig origin, List<StreamConfig> all) {
        List<StreamConfig> unreached = new ArrayList<>(all);
        unreached.removeIf(stream -> stream.name().equals(origin.name()));
        unreached.add(origin);
        Queue<StreamConfig> reached = new ArrayDeque<>();
        unreached.removeIf(stream -> captures(stream, filter) && reached.add(stream));
        while (!reached.isEmpty()) {
            StreamConfig from = reached.remove();
            if (from.name().equals(origin.name())) {
                throw Extensions.rejection(
                        Extensions.DEAD_LETTER,
                        Subjects.quote(filter) + " forms a loop back to stream " + origin.name()
                                + "; choose another subject");
            }
            String onward = filterOf(from.metadata(), from.name(), "");
            unreached.removeIf(stream -> (captures(stream, onward) || copies(stream, from)) && reached.add(stream));
        }
    }

    private static boolean captures(StreamConfig stream, @Nullable String filter) {
        // A requested configuration does not have its default subject yet.
        boolean hasDefault = stream.subjects().isEmpty()
                && stream.mirror() == null
                && stream.sources().isEmpty();
        List<String> subjects = hasDefault ? List.of(stream.name()) : stream.subjects();
        return filter != null && subjects.stream().anyMatch(subject -> Subjects.collides(subject, filter));
    }

    private static boolean copies(StreamConfig stream, StreamConfig from) {
        StreamSource mirror = stream.mirror();
        List<StreamSource> origins = mirror == null ? stream.sources() : List.of(mirror);
        return origins.stream()
                .anyMatch(source -> source.external() == null && source.name().equals(from.name()));
    }
}
