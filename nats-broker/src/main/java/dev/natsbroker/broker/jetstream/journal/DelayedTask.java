package dev.natsbroker.broker.jetstream.journal;

import java.time.Duration;

/** A task of which at most one run is scheduled at a time. Owned by the lane. */
final class DelayedTask {
    private final JournalExecutor lane;
    private final Runnable task;
    private boolean isScheduled;

    DelayedTask(JournalExecutor lane, Runnable task) {
        this.lane = lane;
        this.task = task;
    }

    /** Runs the task after {@code delay}, unless it is scheduled already. */
    void schedule(Duration delay) {
        if (!isScheduled) {
            isScheduled = true;
            lane.schedule(delay, () -> {
                isScheduled = false;
                task.run();
            });
        }
    }
}
