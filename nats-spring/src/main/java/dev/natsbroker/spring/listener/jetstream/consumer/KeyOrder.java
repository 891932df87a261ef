package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.Difference;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which the server delivers one message of a key at a time. One rule covers all subjects of the listener, because the server counts
 * the keys of each rule separately.
 *
 * @param filter matches all subjects of the listener
 * @param wildcard which {@code *} of the filter is the key, from 1
 */
public record KeyOrder(String filter, int wildcard) {
    private static final BrokerMetadata KEY = BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT;

    /** The rule of a listener; null if it is not ordered by a key. */
    static @Nullable KeyOrder of(ListenerConsumer settings) {
        return settings.orderByToken() == null ? null : of(settings.filterSubjects(), settings.orderByToken());
    }

    /** The rule whose key is the token at {@code position}, from 1. */
    public static KeyOrder of(List<String> subjects, int position) {
        List<String> filter = subjects.stream()
                .map(subject -> List.of(subject.split("\\.", -1)))
                .reduce(KeyOrder::covering)
                .orElse(List.of());
        if (position < 1
                || position > filter.size()
                || !filter.get(position - 1).equals("*")) {
            throw new IllegalArgumentException("Subjects " + subjects + " cannot be ordered by token " + position
                    + ": it must be a wildcard for one token, and the last token of all subjects or of none");
        }
        return new KeyOrder(String.join(".", filter), Collections.frequency(filter.subList(0, position), "*"));
    }

    /** The narrowest filter that matches all that {@code a} and {@code b} match. */
    private static List<String> covering(List<String> a, List<String> b) {
        int last = Math.min(a.size(), b.size()) - 1;
        List<String> tokens = new ArrayList<>();
        for (int i = 0; i <= last; i++) {
            tokens.add(a.get(i).equals(b.get(i)) ? a.get(i) : "*");
        }
        if (a.size() != b.size() || a.get(last).equals(">") || b.get(last).equals(">")) {
            tokens.set(last, ">");
        }
        return tokens;
    }

    /** The rule in this value of the metadata; null unless it is one that a listener sets. */
    static @Nullable KeyOrder parse(@Nullable String json) {
        try {
            List<JsonValue> rules = json == null ? null : JsonParser.parse(json).array;
            if (rules == null || rules.size() != 1) {
                return null;
            }
            String filter = JsonValueUtils.readString(rules.get(0), "filter_subject", "");
            return IntStream.rangeClosed(1, Collections.frequency(List.of(filter.split("\\.", -1)), "*"))
                    .mapToObj(wildcard -> new KeyOrder(filter, wildcard))
                    .filter(rule -> rules.equals(rule.rules().array))
                    .findFirst()
                    .orElse(null);
        } catch (JsonParseException e) {
            return null;
        }
    }

    /** Which token is the key, from 1. */
    int position() {
        String[] tokens = filter.split("\\.", -1);
        return IntStream.rangeClosed(1, tokens.length)
                .filter(i -> tokens[i - 1].equals("*"))
                .toArray()[wildcard - 1];
    }

    /** The rule that also orders the subjects of another release; null if there is none. */
    @Nullable
    KeyOrder and(@Nullable KeyOrder other) {
        try {
            return other == null || other.position() != position()
                    ? null
                    : of(List.of(filter, other.filter), position());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    Map<String, String> addTo(@Nullable Map<String, String> metadata) {
        String present = KEY.configured(metadata);
        return metadata != null && matches(present)
                ? metadata
                : KEY.with(
                        metadata,
                        Objects.requireNonNullElse(and(parse(present)), this)
                                .rules()
                                .toJson());
    }

    /** How the consumer's configuration differs from this rule; null if it does not. */
    @Nullable
    Difference differenceFrom(ConsumerConfiguration existing) {
        String inForce = KEY.inForce(existing.getMetadata());
        String present = inForce == null ? KEY.configured(existing.getMetadata()) : inForce;
        return matches(present)
                ? null
                : new Difference(KEY.key(), present == null ? "not set" : present, rules().toJson());
    }

    /** Fails unless the server applies this rule, since the listener would get the messages of a key in any order. */
    void requireInForce(ConsumerInfo info) {
        if (!matches(KEY.inForce(info.getConsumerConfiguration().getMetadata()))) {
            throw new JetStreamException(
                    "The server does not order consumer '" + info.getName() + "' of stream '"
                            + info.getStreamName() + "' by key: " + KEY.key() + " = " + rules().toJson()
                            + " is not in force. Set it on a server that supports it, or use orderBy = \"key\" or maxAckPending = 1",
                    0,
                    null);
        }
    }

    private boolean matches(@Nullable String json) {
        KeyOrder rule = parse(json);
        return rule != null && rule.equals(and(rule));
    }

    private JsonValue rules() {
        JsonValue rule = JsonValueUtils.mapBuilder()
                .put("filter_subject", filter)
                .put("wildcards", List.of(new JsonValue(wildcard)))
                .put("max_ack_pending", 1)
                .toJsonValue();
        return new JsonValue(List.of(rule));
    }
}
