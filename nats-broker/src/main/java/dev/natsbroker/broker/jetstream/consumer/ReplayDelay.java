package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ReplayPolicy;
import java.util.concurrent.TimeUnit;

/**
 * Reproduces the intervals between stored messages for replay policy {@code original}, until the consumer has caught up with the messages that
 * existed when it started. Owned by the lane.
 */
final class ReplayDelay {
    private static final long GAP_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final boolean original;
    private final long lastSequence;
    private boolean hasLast;
    private long lastTimeNanos;
    private long lastSentNanos;

    ReplayDelay(ConsumerContext context) {
        this.original = context.config().replayPolicy() == ReplayPolicy.ORIGINAL;
        this.lastSequence = context.store.lastSequence();
    }

    /** The delay for the message, 0 if it may be sent now. */
    long waitNanos(long sequence, long timeNanos, long nowNanos) {
        if (!original || !hasLast || sequence > lastSequence) {
            return 0;
        }
        long gap = timeNanos - lastTimeNanos;
        return gap <= GAP_MIN_NANOS ? 0 : Math.max(0, lastSentNanos + gap - nowNanos);
    }

    void sent(long timeNanos, long nowNanos) {
        if (original) {
            hasLast = true;
            lastTimeNanos = timeNanos;
            lastSentNanos = nowNanos;
        }
    }
}
