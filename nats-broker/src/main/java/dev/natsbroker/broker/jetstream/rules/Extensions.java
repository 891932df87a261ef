package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys that configure what nats-server does not have. It accepts such keys and does nothing, so responses show each one that has an
 * effect a second time, below {@value #IN_FORCE}.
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

    /** The metadata of a stream, with what is in force. */
    static Map<String, String> shown(StreamConfig config) {
        Map<String, String> shown = withoutInForce(config.metadata());
        show(
                shown,
                DEAD_LETTER,
                DeadLetterRules.isSuspended(config.metadata())
                        ? null
                        : DeadLetterRules.templateOf(shown, config.name()));
        for (String key : RATES) {
            String rate = shown.get(key);
            show(shown, key, rate != null && isPositive(rate) ? rate : null);
        }
        return shown;
    }

    /** The configuration of a consumer, with what is in force. */
    public static ConsumerConfig shown(StreamConfig stream, ConsumerConfig config, String name) {
        Map<String, String> shown = withoutInForce(config.metadata());
        List<SubjectLimit> limits = SubjectLimitRules.inForce(config);
        show(shown, DEAD_LETTER, DeadLetterRules.subjectOf(stream, config, name));
        show(shown, PARALLEL_KEYS, ParallelKeys.inForce(config) > 0 ? shown.get(PARALLEL_KEYS) : null);
        if (!limits.isEmpty()) {
            show(
                    shown,
                    MAX_ACK_PENDING_PER_SUBJECT,
                    shown.getOrDefault(MAX_ACK_PENDING_PER_SUBJECT, GoJson.compactText(limits)));
        }
        return config.toBuilder().metadata(shown).build();
    }

    private static void show(Map<String, String> shown, String key, @Nullable String value) {
        if (value != null) {
            shown.put(IN_FORCE + key.substring(PREFIX.length()), value);
        }
    }

    static Map<String, String> withoutInForce(Map<String, String> metadata) {
        Map<String, String> rest = new TreeMap<>(metadata);
        rest.keySet().removeIf(key -> key.startsWith(IN_FORCE));
        return rest;
    }
}
