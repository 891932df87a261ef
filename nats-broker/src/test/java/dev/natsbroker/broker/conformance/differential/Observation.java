package dev.natsbroker.broker.conformance.differential;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** What a client has seen of a server, as values by path, such as {@code S/state/messages}. Times, versions, placement and our counts of missed messages are left out. */
final class Observation {
    private static final Set<String> LEFT_OUT = Set.of(
            "_nats.ver",
            "created",
            "ts",
            "time",
            "first_ts",
            "last_ts",
            "last_active",
            "active",
            "cluster",
            "num_replicas",
            "alternates",
            "num_missed",
            "missed",
            "last_missed");
    private static final Pattern ACK_TIME = Pattern.compile("\\.\\d{19}(?=\\.\\d+$)");

    /** A time, or the identity of a source, which is a hash of one. */
    private static final Pattern TIME_IN_HEADER =
            Pattern.compile("(?<=Nats-Time-Stamp: )[^\\r]*|(?<=Nats-Stream-Source: [^\\r]{1,80}) \\w{8}(?=\\r)");

    private final SortedMap<String, String> values = new TreeMap<>();

    Observation add(String path, Message message) {
        if (!message.subject().startsWith("_INBOX.")) {
            values.put(path + "/subject", message.subject());
        }
        values.put(path + "/reply", ACK_TIME.matcher(message.reply()).replaceAll(""));
        values.put(path + "/headers", normalized(message.headers()));
        if (message.payload().startsWith("{")) {
            return add(path, message.json());
        }
        values.put(path + "/payload", message.payload());
        return this;
    }

    Observation add(String path, JsonNode json) {
        if (json.isObject()) {
            for (Map.Entry<String, JsonNode> member : json.properties()) {
                if (!LEFT_OUT.contains(member.getKey())) {
                    add(path + '/' + member.getKey(), member.getValue());
                }
            }
        } else {
            values.put(path, path.endsWith("/hdrs") ? normalized(headersOf(json)) : json.toString());
        }
        return this;
    }

    /** Decodes the {@code hdrs} of a message in JSON. */
    static String headersOf(JsonNode encoded) {
        return new String(Base64.getDecoder().decode(encoded.asString("")), StandardCharsets.UTF_8);
    }

    private static String normalized(String headers) {
        return TIME_IN_HEADER.matcher(headers).replaceAll("").replace("\r\n", "|");
    }

    /** How ours differs from this observation of nats-server, in the paths that are not {@code ignored}. */
    Optional<Difference> differenceOf(Observation ours, Predicate<String> ignored) {
        Set<String> paths = new TreeSet<>(values.keySet());
        paths.addAll(ours.values.keySet());
        paths.removeIf(path -> Objects.equals(values.get(path), ours.values.get(path)) || ignored.test(path));
        String details = paths.stream()
                .map(path -> "  %s: nats-server %s, ours %s".formatted(path, values.get(path), ours.values.get(path)))
                .collect(Collectors.joining("\n"));
        return paths.stream().findFirst().map(first -> new Difference(first, details));
    }
}
