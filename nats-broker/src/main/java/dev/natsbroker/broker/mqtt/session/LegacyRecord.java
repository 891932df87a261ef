package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * What a record of nats-server says about its session.
 *
 * @param origin the server that has written it
 * @param subscriptions the QoS of each subject
 * @param consumers the name of the consumer for each subject
 */
record LegacyRecord(String origin, boolean clean, Map<String, Integer> subscriptions, Map<String, String> consumers) {

    /** Marks the second consumer of {@code a/#}, which is for {@code a}. */
    static final String PARENT_SUFFIX = " fwc";

    private record Stored(String origin, boolean clean, Map<String, Integer> subs, Map<String, StoredConsumer> cons) {}

    private record StoredConsumer(@Nullable String durableName) {}

    static LegacyRecord of(String json) {
        Stored stored = GoJson.pick(json, Stored.class);
        Map<String, String> consumers = new LinkedHashMap<>();
        stored.cons.forEach((subject, config) -> {
            if (config.durableName != null) {
                consumers.put(subject, config.durableName);
            }
        });
        return new LegacyRecord(stored.origin, stored.clean, stored.subs, consumers);
    }

    /** The topic filter of a subject; null for the illegal ones that nats-server grants, such as {@code a+}, which match no topic. */
    static @Nullable String filterOf(String subject) {
        StringJoiner filter = new StringJoiner("/");
        for (String token : subject.split("\\.", -1)) {
            filter.add(
                    switch (token) {
                        case "*" -> "+";
                        case ">" -> "#";
                        case "/" -> "";
                        default -> token.replace("//", ".");
                    });
        }
        return TopicFilter.parse(filter.toString()) == null ? null : filter.toString();
    }
}
