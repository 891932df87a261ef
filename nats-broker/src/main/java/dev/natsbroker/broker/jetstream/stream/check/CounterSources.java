package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The contributions of other streams' counters to a counter: the last total by stream and subject, stored in {@code Nats-Counter-Sources}, so
 * that only the difference is added here. Owned by the lane.
 */
final class CounterSources {
    private static final int ORIGIN_SUBJECT_FIELD = 4;

    /** The header's value is an object with arbitrary keys; it is read as the value of a field. */
    private record Wrapped(Map<String, Map<String, String>> s) {}

    private final Map<String, Map<String, String>> totals = new TreeMap<>();

    /** Parses the header; empty if it is absent, null if it is malformed. */
    static @Nullable CounterSources parse(String header) {
        CounterSources sources = new CounterSources();
        if (header.isEmpty()) {
            return sources;
        }
        byte[] json = ("{\"s\":" + header + "}").getBytes(StandardCharsets.UTF_8);
        try {
            GoJson.read(json, Wrapped.class)
                    .s
                    .forEach((stream, each) -> sources.totals.put(stream, new TreeMap<>(each)));
            return sources;
        } catch (GoJsonException e) {
            return null;
        }
    }

    /**
     * Records the total of a source.
     *
     * @param source the value of {@code Nats-Stream-Source}
     * @return the difference from the previous total of that source
     */
    BigInteger put(String source, NewMessage message, BigInteger total) {
        String[] fields = source.split(" ", -1);
        String subject = fields.length > ORIGIN_SUBJECT_FIELD
                ? fields[ORIGIN_SUBJECT_FIELD]
                : new String(message.subject, message.subjectOffset, message.subjectLength, StandardCharsets.UTF_8);
        String before =
                totals.computeIfAbsent(fields[0], name -> new TreeMap<>()).put(subject, total.toString());
        return before == null || !before.matches("[+-]?\\d+") ? total : total.subtract(new BigInteger(before));
    }

    /** The header's value. */
    @Override
    public String toString() {
        return GoJson.compactText(totals);
    }
}
