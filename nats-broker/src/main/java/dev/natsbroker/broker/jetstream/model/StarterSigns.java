package dev.natsbroker.broker.jetstream.model;

import java.time.Duration;
import java.util.Map;

/**
 * All signs by which the server recognizes the Spring starter. Released starters depend on them, so they stay. Add none: a starter that needs
 * something of the server says so with a header or a metadata key.
 */
public final class StarterSigns {
    /** Begins the message id of a dead letter that the starter has published. */
    public static final String DEAD_LETTER_ID_PREFIX = "dead-letter.";

    /** Begins the reason of a {@code +TERM} for a message whose dead letter the starter has published. */
    public static final String DEAD_LETTER_REASON_PREFIX = "dead letter:";

    private static final long ORDERED_MAX_EXPIRES_NANOS = Duration.ofSeconds(6).toNanos();

    private StarterSigns() {}

    public static boolean hasWritten(Map<String, String> metadata) {
        return metadata.keySet().stream().anyMatch(key -> key.startsWith("spring."));
    }

    /** The ephemeral consumer of an ordered listener has no metadata, but an unusual {@code max_expires}. */
    public static boolean isOfListener(ConsumerConfig config) {
        return hasWritten(config.metadata())
                || (!config.isDurable() && config.maxRequestExpiresNanos() == ORDERED_MAX_EXPIRES_NANOS);
    }
}
