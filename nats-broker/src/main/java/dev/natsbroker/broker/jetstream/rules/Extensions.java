package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.StarterSigns;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys that configure what nats-server does not have. It accepts such keys and does nothing, so infos list those that have an
 * effect beside the configuration. The metadata of a response repeats them as marks, below {@value #IN_FORCE}, for the clients that look there.
 */
public final class Extensions {
    public static final String DEAD_LETTER = "broker.dead_letter";
    public static final String MAX_ACK_PENDING_PER_SUBJECT = "broker.max_ack_pending_per_subject";
    public static final String PARALLEL_KEYS = "broker.parallel_keys";
    public static final String MAX_MSGS_PER_SECOND = "broker.max_msgs_per_second";
    public static final String MAX_BYTES_PER_SECOND = "broker.max_bytes_per_second";

    /** Followed by a kind of finding; the value is the reason. The findings check the kind, so that a release accepts those of the next. */
    public static final String SILENCE = "broker.silence.";

    static final String IN_FORCE = "broker.in_force.";

    private static final String PREFIX = "broker.";
    private static final List<String> RATES = List.of(MAX_MSGS_PER_SECOND, MAX_BYTES_PER_SECOND);
    private static final List<String> OF_STREAMS =
            List.of(DEAD_LETTER, MAX_MSGS_PER_SECOND, MAX_BYTES_PER_SECOND, MigrationMark.KEY);
    private static final List<String> OF_CONSUMERS = List.of(DEAD_LETTER, MAX_ACK_PENDING_PER_SUBJECT, PARALLEL_KEYS);

    private Extensions() {}

    /** Rejects the unknown and malformed keys of a requested stream. */
    public static void check(StreamConfig config) {
        requireKnown(config.metadata(), OF_STREAMS);
        DeadLetterRules.check(config.metadata());
        for (String key : RATES) {
            String rate = config.metadata().get(key);
            if (rate != null && !isPositive(rate)) {
                throw rejection(key, Subjects.quote(rate) + " must be a positive whole number of at most 18 digits");
            }
        }
    }

    static void check(ConsumerConfig config) {
        requireKnown(config.metadata(), OF_CONSUMERS);
        DeadLetterRules.check(config);
        SubjectLimitRules.checked(config);
        ParallelKeys.check(config);
    }

    /** Whether a consumer asks for dead letters or limits for the keys in subjects itself, which it would lose on another server. */
    public static boolean areUsedBy(ConsumerConfig config) {
        return DeadLetterRules.isSetIn(config.metadata())
                || config.metadata().containsKey(MAX_ACK_PENDING_PER_SUBJECT)
                || !config.maxAckPendingPerSubject().isEmpty();
    }

    static boolean isPositive(String text) {
        return text.matches("[0-9]{1,18}") && Long.parseLong(text) > 0;
    }

    private static void requireKnown(Map<String, String> metadata, List<String> known) {
        for (String key : metadata.keySet()) {
            if (key.startsWith(SILENCE)) {
                if (metadata.getOrDefault(key, "").isBlank()) {
                    throw rejection(key, "the value must say why the finding is silenced");
                }
            } else if (key.startsWith(PREFIX) && !key.startsWith(IN_FORCE) && !known.contains(key)) {
                throw rejection(
                        key, "unknown key; allowed here are " + String.join(", ", known) + ", " + SILENCE + "<kind>");
            }
        }
    }

    /** The kinds of findings that the metadata silences, with the reasons. */
    public static Map<String, String> silencesIn(Map<String, String> metadata) {
        Map<String, String> silences = new TreeMap<>();
        metadata.forEach((key, reason) -> {
            if (key.startsWith(SILENCE)) {
                silences.put(key.substring(SILENCE.length()), reason);
            }
        });
        return silences;
    }

    /** The error for a request with this key. */
    public static JetStreamException rejection(String key, String reason) {
        return new ApiError(400, JetStreamError.BAD_REQUEST.errCode(), "metadata " + key + ": " + reason).toException();
    }

    /** What is in force on a stream, by the keys without their prefix. */
    public static Map<String, String> inForce(StreamConfig config) {
        Map<String, String> inForce = new TreeMap<>();
        if (!DeadLetterRules.isSuspended(config.metadata())) {
            put(inForce, DEAD_LETTER, DeadLetterRules.templateOf(config.metadata(), config.name()));
        }
        for (String key : RATES) {
            String rate = config.metadata().get(key);
            put(inForce, key, rate != null && isPositive(rate) ? rate : null);
        }
        return inForce;
    }

    /** The same for a consumer. */
    public static Map<String, String> inForce(StreamConfig stream, ConsumerConfig config, String name) {
        Map<String, String> inForce = new TreeMap<>();
        List<SubjectLimit> limits = SubjectLimitRules.inForce(config);
        put(inForce, DEAD_LETTER, DeadLetterRules.subjectOf(stream, config, name));
        put(
                inForce,
                PARALLEL_KEYS,
                ParallelKeys.inForce(config) > 0 ? config.metadata().get(PARALLEL_KEYS) : null);
        if (!limits.isEmpty()) {
            put(
                    inForce,
                    MAX_ACK_PENDING_PER_SUBJECT,
                    config.metadata().getOrDefault(MAX_ACK_PENDING_PER_SUBJECT, GoJson.compactText(limits)));
        }
        return inForce;
    }

    private static void put(Map<String, String> inForce, String key, @Nullable String value) {
        if (value != null) {
            inForce.put(nameOf(key), value);
        }
    }

    private static String nameOf(String key) {
        return key.substring(PREFIX.length());
    }

    /** The metadata of a stream, with its marks. */
    static Map<String, String> shown(StreamConfig config) {
        return marked(config.metadata(), inForce(config));
    }

    /** The configuration of a consumer, with its marks. */
    public static ConsumerConfig shown(StreamConfig stream, ConsumerConfig config, String name) {
        Map<String, String> marks = inForce(stream, config, name);
        if (DeadLetterRules.takesDefault(config) && isOfOtherClient(config.metadata())) {
            marks.remove(nameOf(DEAD_LETTER));
        }
        return config.toBuilder().metadata(marked(config.metadata(), marks)).build();
    }

    /** Such a client compares the metadata with what it has written, and cannot foresee what its stream will get. */
    private static boolean isOfOtherClient(Map<String, String> metadata) {
        Set<String> written = ApiLevel.withoutLevels(metadata).keySet();
        return written.stream().anyMatch(key -> !key.startsWith(SILENCE)) && !StarterSigns.hasWritten(metadata);
    }

    private static Map<String, String> marked(Map<String, String> metadata, Map<String, String> marks) {
        Map<String, String> marked = withoutInForce(metadata);
        marks.forEach((name, value) -> marked.put(IN_FORCE + name, value));
        return marked;
    }

    static Map<String, String> withoutInForce(Map<String, String> metadata) {
        Map<String, String> rest = new TreeMap<>(metadata);
        rest.keySet().removeIf(key -> key.startsWith(IN_FORCE));
        return rest;
    }
}
