package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ReplayPolicy;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.Stream;
import java.util.concurrent.TimeUnit;

/**
 * Reproduces the intervals between stored messages for replay policy {@code original}, until the consumer has caught up with the messages that
 * existed when it started. Owned by the lane.
 */
final class ReplayDelay {
    private static final long GAP_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Stream stream;
    private final boolean original;
    private final long lastSequence;
    private boolean hasLast;
    private long lastTimeNanos;
    private long lastSentNanos;

    ReplayDelay(ConsumerContext context) {
        this.stream = context.stream;
        this.original = context.config().replayPolicy() == ReplayPolicy.ORIGINAL;
        this.lastSequence = context.store.lastSequence();
    }

    /** The delay for the message, 0 if it may be sent now. */
    long waitNanos(StoredMessage message, long nowNanos) {
        if (!original || !hasLast || message.sequence() > lastSequence) {
            return 0;
        }
        long gap = storedAt(message) - lastTimeNanos;
        return gap <= GAP_MIN_NANOS ? 0 : Math.max(0, lastSentNanos + gap - nowNanos);
    }

    void sent(StoredMessage message, long nowNanos) {
        if (original) {
            hasLast = true;
            lastTimeNanos = storedAt(message);
            lastSentNanos = nowNanos;
        }
    }

    private long storedAt(StoredMessage message) {
        return stream.storedAt(message.sequence(), message.timeNanos());
    }
}
