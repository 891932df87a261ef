package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The keys of the newest messages of a partition.
 *
 * @param keys one for each message
 */
record KeySample(List<String> keys) {
    /** These bound the time for which the lane does nothing else. */
    private static final int MESSAGES_MAX = 100;

    private static final int BYTES_MAX = 256 * 1024;

    private static final int KEY_LENGTH_MAX = 100;
    private static final byte[] KEY_HEADER = "Nats-Msg-Key:".getBytes(StandardCharsets.US_ASCII);

    /** Called on the partition's lane. */
    static KeySample of(ReadableStore store, Partition partition) {
        List<String> keys = new ArrayList<>();
        store.attempt(() -> collect(store, partition, keys));
        return new KeySample(keys);
    }

    private static void collect(ReadableStore store, Partition partition, List<String> keys) {
        StoredMessage message = new StoredMessage();
        long first = Math.max(Math.max(1, store.firstSequence()), store.lastSequence() - MESSAGES_MAX + 1);
        long bytes = 0;
        for (long sequence = store.lastSequence(); sequence >= first && bytes < BYTES_MAX; sequence--) {
            if (store.read(sequence, message)) {
                bytes += message.headersLength() + message.payloadLength();
                keys.add(keyOf(message, partition));
            }
        }
    }

    private static String keyOf(StoredMessage message, Partition partition) {
        byte[] bytes = message.buffer();
        String subject = new String(bytes, message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8);
        if (!partition.key().isEmpty()) {
            return Objects.requireNonNullElse(partition.keyIn(subject), subject);
        }
        int start = HeaderLines.find(bytes, message.headersOffset(), message.payloadOffset(), KEY_HEADER);
        return start < 0
                ? subject
                : new String(
                        bytes,
                        start,
                        HeaderLines.lineEnd(bytes, start, message.payloadOffset()) - start,
                        StandardCharsets.UTF_8);
    }

    /** A further sentence that names the busiest key; empty if no key repeats. */
    String describe() {
        return keys.stream()
                .collect(Collectors.groupingBy(key -> key, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .filter(busiest -> busiest.getValue() > 1)
                .map(busiest -> " Of its newest " + Phrases.messages(keys.size()) + ", " + busiest.getValue()
                        + " have the key " + Subjects.quote(shortened(busiest.getKey())) + '.')
                .orElse("");
    }

    private static String shortened(String key) {
        return key.length() > KEY_LENGTH_MAX ? key.substring(0, KEY_LENGTH_MAX) + "..." : key;
    }
}
