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
import org.jspecify.annotations.Nullable;

/** Resolves and validates the subjects of dead letters. */
public final class DeadLetterRules {
    private static final String NONE = "none";
    private static final String STREAM = "{stream}";
    private static final String CONSUMER = "{consumer}";
    private static final int LENGTH_MAX = 1_024;

    private DeadLetterRules() {}

    /** The subject for the dead letters of a consumer; null if it writes none. */
    public static @Nullable String subjectOf(StreamConfig stream, ConsumerConfig config, String name) {
        Map<String, String> metadata =
                config.metadata().containsKey(Extensions.DEAD_LETTER) ? config.metadata() : stream.metadata();
        String template = templateOf(metadata, stream.name());
        return template == null || !appliesTo(config) || MigrationMark.isOn(stream)
                ? null
                : template.replace(CONSUMER, name);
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
