package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Tracks whether a consumer is paused, and the deadline of the pause (ADR-28). Owned by the lane. */
final class Pause {
    private static final Duration LONGEST = Duration.ofNanos(Long.MAX_VALUE / 4);

    private final ConsumerContext context;
    private final Runnable onEnd;
    private Timers.@Nullable Timer timer;
    private boolean active;
    private boolean isMigrating;

    /** @param onEnd is notified when a pause expires */
    Pause(ConsumerContext context, Runnable onEnd) {
        this.context = context;
        this.onEnd = onEnd;
        this.isMigrating = MigrationMark.isOn(context.stream.config());
    }

    boolean isActive() {
        return active;
    }

    /** Whether nothing may be delivered: also while the stream is still being migrated. */
    boolean stopsDelivery() {
        return active || isMigrating;
    }

    /** Applies the stream's configuration; returns whether it completes a migration. */
    boolean streamUpdated() {
        boolean wasMigrating = isMigrating;
        isMigrating = MigrationMark.isOn(context.stream.config());
        return wasMigrating && !isMigrating;
    }

    /** The remaining pause in nanoseconds; 0 if not paused, even if the wall clock was set back after the pause expired. */
    long remainingNanos() {
        return active ? leftNanos() : 0;
    }

    private long leftNanos() {
        Instant until = context.config().pauseUntil();
        Duration left = until == null ? Duration.ZERO : Duration.between(context.clock.now(), until);
        if (left.isNegative()) {
            return 0;
        }
        return left.compareTo(LONGEST) < 0 ? left.toNanos() : saturated(until);
    }

    /** Saturates at 292 years, as Go's durations do. */
    private long saturated(@Nullable Instant until) {
        return until == null ? 0 : Math.max(0, StartPosition.nanos(until) - context.clock.epochNanos());
    }

    void configured() {
        stop();
        long left = leftNanos();
        active = left > 0;
        if (active) {
            timer = context.timers.towards(context.clock.epochNanos() + Math.min(left, LONGEST.toNanos()), this::look);
        }
    }

    void stop() {
        context.timers.cancel(timer);
        timer = null;
    }

    private void look() {
        configured();
        if (!active) {
            onEnd.run();
        }
    }
}
