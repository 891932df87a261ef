package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ClockWatch;

/**
 * The wall clock for the timestamps of pending messages. They are absolute times, so that they survive a restart, but they measure durations:
 * when the wall clock is stepped, they shift with it. Owned by the lane.
 */
final class PendingClock {
    private final BrokerClock clock;
    private final ConsumerState state;
    private final ClockWatch watch;
    private Runnable onSet = () -> {};

    PendingClock(BrokerClock clock, ConsumerState state) {
        this.clock = clock;
        this.state = state;
        this.watch = new ClockWatch(clock);
    }

    /**
     * Starts from the recovered state, treating a delivery time in the future as now. {@code listener} is notified when the timestamps have
     * shifted.
     */
    void start(Runnable listener) {
        long now = now();
        PendingMessages pending = state.pending();
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            if (pending.time(entry) > now) {
                state.clockSet(0, now);
                break;
            }
        }
        onSet = listener;
    }

    /** The current time in nanoseconds since the epoch, comparable to the timestamps of pending messages. */
    long now() {
        return now(clock.nanoTime());
    }

    /** The current time, for a caller that has already read the monotonic clock. */
    long now(long nanoTime) {
        long now = clock.epochNanos();
        long moved = watch.movedNanos(nanoTime, now);
        if (moved != 0) {
            now = clock.epochNanos();
            state.clockSet(moved, now);
            onSet.run();
        }
        return now;
    }
}
