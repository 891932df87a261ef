package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.TopicFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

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

    static LegacyRecord of(JsonNode json) {
        Map<String, Integer> subscriptions = new LinkedHashMap<>();
        json.path("subs").forEachEntry((subject, qos) -> subscriptions.put(subject, qos.asInt()));
        Map<String, String> consumers = new LinkedHashMap<>();
        json.path("cons")
                .forEachEntry((subject, config) ->
                        config.path("durable_name").stringValueOpt().ifPresent(name -> consumers.put(subject, name)));
        return new LegacyRecord(
                json.path("origin").asString(""), json.path("clean").asBoolean(false), subscriptions, consumers);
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
