package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Timers;
import org.jspecify.annotations.Nullable;

/**
 * A reusable timer. It fires at the earliest deadline set since it last fired; the callback checks what is due and sets it again. Owned by the
 * lane.
 */
final class ResettableTimer {
    private final Timers timers;
    private final BrokerClock clock;
    private final Runnable task;
    private Timers.@Nullable Timer timer;
    private long ringNanos;

    ResettableTimer(Timers timers, BrokerClock clock, Runnable task) {
        this.timers = timers;
        this.clock = clock;
        this.task = task;
    }

    /** Fires at {@code nanos} of the monotonic clock, unless it is set to an earlier time. */
    void at(long nanos) {
        if (timer != null) {
            if (ringNanos - nanos <= 0) {
                return;
            }
            timers.cancel(timer);
        }
        ringNanos = nanos;
        timer = timers.after(nanos - clock.nanoTime(), this::ring);
    }

    /** Fires in {@code nanos}, unless it is set to an earlier time. */
    void in(long nanos) {
        at(clock.nanoTime() + Math.max(0, nanos));
    }

    /** Fires in {@code nanos}, replacing any other deadline. */
    void resetIn(long nanos) {
        cancel();
        in(nanos);
    }

    void cancel() {
        timers.cancel(timer);
        timer = null;
    }

    private void ring() {
        timer = null;
        task.run();
    }
}
