package dev.natsbroker.broker.mqtt.legacy;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a record of nats-server says about its session.
 *
 * @param origin the server that has written it
 * @param subscriptions the QoS of each subject
 * @param consumers the name of the consumer for each subject
 */
public record LegacyRecord(
        String origin, boolean clean, Map<String, Integer> subscriptions, Map<String, String> consumers) {

    /** Marks the second consumer of {@code a/#}, which is for {@code a}. */
    private static final String PARENT_SUFFIX = " fwc";

    /**
     * A subscription in today's terms, with the stored messages that it gets.
     *
     * @param since the last sequence before them
     * @param until the last of them; 0 while the subscription exists
     */
    public record Grant(String filter, int qos, long since, long until) {}

    private record Stored(String origin, boolean clean, Map<String, Integer> subs, Map<String, StoredConsumer> cons) {}

    private record StoredConsumer(@Nullable String durableName) {}

    public static LegacyRecord of(String json) {
        Stored stored = GoJson.pick(json, Stored.class);
        Map<String, String> consumers = new LinkedHashMap<>();
        stored.cons.forEach((subject, config) -> {
            if (config.durableName != null) {
                consumers.put(subject, config.durableName);
            }
        });
        return new LegacyRecord(stored.origin, stored.clean, stored.subs, consumers);
    }

    /** The filters of its subscriptions. */
    public Stream<String> filters() {
        return subscriptions.keySet().stream().flatMap(subject -> Stream.ofNullable(filterOf(subject)));
    }

    /**
     * Translates the subscriptions. {@code a/#} begins at the later of its two consumers; what the other lacks up to there comes by an ended
     * subscription.
     *
     * @param ackFloors by the keys of {@link #consumers}
     */
    List<Grant> grants(Map<String, Long> ackFloors, long streamEnd) {
        List<Grant> grants = new ArrayList<>();
        subscriptions.forEach((subject, qos) -> {
            String filter = filterOf(subject);
            if (filter == null) {
                return;
            }
            long own = ackFloors.getOrDefault(subject, streamEnd);
            boolean hasTwo = qos > 0 && filter.endsWith("/#") && !filter.equals("/#") && !filter.startsWith("$share/");
            long ofParent = hasTwo ? ackFloors.getOrDefault(parentOf(subject) + PARENT_SUFFIX, own) : own;
            if (ofParent != own) {
                String behind = ofParent < own ? parentOf(filter) : parentOf(filter) + "/+/#";
                grants.add(new Grant(behind, qos, Math.min(own, ofParent), Math.max(own, ofParent)));
            }
            grants.add(new Grant(filter, qos, Math.max(own, ofParent), 0));
        });
        return grants;
    }

    private static String parentOf(String withWildcard) {
        return withWildcard.substring(0, withWildcard.length() - "/#".length());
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
