package dev.natsbroker.spring;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends timers by the time of an application's scheduler. That cannot cancel a task, and a listener with a timeout cancels a timer for each message.
 * So the timers that end in the same second share one task. Thread-safe.
 */
final class SchedulerTimers {
    private static final Logger log = LoggerFactory.getLogger(SchedulerTimers.class);

    /** @param deadlines none is before {@code start} */
    private record Group(long start, Map<CompletableFuture<Boolean>, Long> deadlines) {}

    private final NatsScheduler scheduler;
    private final Object lock = new Object();
    private final Map<Long, Group> bySecond = new HashMap<>();

    SchedulerTimers(NatsScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Completes a timer with true after a delay, unless the scheduler is shut down. */
    void add(CompletableFuture<Boolean> timer, Duration delay) {
        synchronized (lock) {
            long deadline = scheduler.nanoTime() + delay.toNanos();
            Group present = bySecond.get(secondOf(deadline));
            boolean isFirst = present == null || deadline < present.start;
            Group group = isFirst ? new Group(deadline, new ConcurrentHashMap<>()) : Objects.requireNonNull(present);
            group.deadlines.put(timer, deadline);
            var unused = timer.thenRun(() -> group.deadlines.remove(timer));
            if (isFirst) {
                bySecond.put(secondOf(deadline), group);
                runAt(deadline, () -> dissolve(group));
            }
        }
    }

    private void dissolve(Group group) {
        synchronized (lock) {
            bySecond.remove(secondOf(group.start), group);
        }
        group.deadlines.forEach((timer, deadline) -> runAt(deadline, () -> timer.complete(true)));
    }

    private void runAt(long deadline, Runnable task) {
        long left = deadline - scheduler.nanoTime();
        if (left <= 0) {
            task.run();
            return;
        }
        try {
            scheduler.schedule(task, Duration.ofNanos(left));
        } catch (RejectedExecutionException e) {
            log.debug("The application's scheduler is shut down, so a timer ends by the system's time", e);
        }
    }

    private static long secondOf(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
