package dev.natsbroker.broker.jetstream.consumer;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a redrive asks of a consumer: to take the original of a dead letter, or to tell what has become of it.
 *
 * @param consumer the consumer's name
 * @param digest the digest of the dead letter
 * @param letter the dead letter; null if this only asks
 * @param timeNanos when the dead letter was stored, since the epoch; 0 if an inquiry does not vouch that it still is
 * @param isTrusted whether the consumer takes it even if it cannot verify it
 */
public record RedriveOffer(
        String consumer, UUID digest, @Nullable DeadLetter letter, long timeNanos, boolean isTrusted) {

    /** Asks about a dead letter that was offered before. */
    public static RedriveOffer inquiry(String consumer, UUID digest, long timeNanos) {
        return new RedriveOffer(consumer, digest, null, timeNanos, false);
    }
}
