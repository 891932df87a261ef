package dev.natsbroker.spring.topology;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata keys of streams and consumers that configure what nats-server does not have. It stores them without effect, so only
 * {@link #inForce} tells whether one applies.
 *
 * @since 0.3.0
 */
public enum BrokerMetadata {
    /** The subject of dead letters, on a consumer or as the default on its stream. */
    DEAD_LETTER,

    /** A consumer's limits of unacknowledged messages for each key. */
    MAX_ACK_PENDING_PER_SUBJECT,

    /** The messages that a stream accepts in a second. */
    MAX_MSGS_PER_SECOND,

    /** The bytes that a stream accepts in a second. */
    MAX_BYTES_PER_SECOND,

    /**
     * How many message keys of a consumer may have an unacknowledged message; its {@code max_ack_pending} of 1 then counts for each key.
     *
     * @since 0.5.0
     */
    PARALLEL_KEYS;

    private static final String IN_FORCE = "broker.in_force.";

    /** The key, such as {@code broker.dead_letter}. */
    public String key() {
        return "broker." + name().toLowerCase(Locale.ROOT);
    }

    /** The configured value; null if there is none. */
    public @Nullable String configured(@Nullable Map<String, String> metadata) {
        return metadata == null ? null : metadata.get(key());
    }

    /**
     * The value that the server applies, according to the metadata of its response; null if it applies none. The dead letters that the consumer of
     * another client has from its stream may show only in {@code in_force} of its info.
     */
    public @Nullable String inForce(@Nullable Map<String, String> metadata) {
        return metadata == null ? null : metadata.get(IN_FORCE + name().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns a copy of {@code metadata} for a request that removes this key.
     *
     * @since 0.5.0
     */
    public Map<String, String> without(@Nullable Map<String, String> metadata) {
        Map<String, String> copy = with(metadata, "");
        copy.remove(key());
        return copy;
    }

    /** Returns a copy of {@code metadata} for a request that sets this key. */
    public Map<String, String> with(@Nullable Map<String, String> metadata, String value) {
        Map<String, String> copy = metadata == null ? new TreeMap<>() : new TreeMap<>(metadata);
        // A server without extensions would store these keys, and then seem to apply them.
        copy.keySet().removeIf(key -> key.startsWith(IN_FORCE));
        copy.put(key(), value);
        return copy;
    }
}
