package dev.natsbroker.broker.jetstream.model;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The limits of the messages that wait for one MQTT session. The metadata of {@link MqttAssets#MESSAGES} carries them, so that they also hold
 * on a server without MQTT, and for devices that never return.
 *
 * @param messages -1 for no limit
 * @param bytes -1 for no limit
 * @param ageSeconds 0 for no limit
 */
public record QueueLimits(long messages, long bytes, long ageSeconds) {
    /** Those of a stream whose metadata names none. */
    public static final QueueLimits DEFAULTS = new QueueLimits(1_000_000, 1L << 30, 0);

    // Release 0.3.0 rejects unknown keys that begin with "broker.".
    private static final String MESSAGES = "mqtt.max_queued_messages";
    private static final String BYTES = "mqtt.max_queued_bytes";
    private static final String AGE = "mqtt.max_queued_age_seconds";

    /** Takes what is not positive for no limit. */
    public QueueLimits {
        messages = messages > 0 ? messages : -1;
        bytes = bytes > 0 ? bytes : -1;
        ageSeconds = Math.max(0, ageSeconds);
    }

    /** The limits with an age in whole seconds. */
    public static QueueLimits of(long messages, long bytes, Duration age) {
        return new QueueLimits(messages, bytes, age.toSeconds());
    }

    /** Reads a stream's metadata; a key that is missing or no number has its default. */
    public static QueueLimits of(Map<String, String> metadata) {
        return new QueueLimits(
                number(metadata, MESSAGES, DEFAULTS.messages),
                number(metadata, BYTES, DEFAULTS.bytes),
                number(metadata, AGE, DEFAULTS.ageSeconds));
    }

    private static long number(Map<String, String> metadata, String key, long otherwise) {
        String text = metadata.get(key);
        try {
            return text == null ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /** The entries for a stream's metadata. */
    public Map<String, String> toMetadata() {
        return Map.of(MESSAGES, Long.toString(messages), BYTES, Long.toString(bytes), AGE, Long.toString(ageSeconds));
    }

    /** The age in nanoseconds; 0 for no limit. */
    public long ageNanos() {
        return TimeUnit.SECONDS.toNanos(ageSeconds);
    }
}
