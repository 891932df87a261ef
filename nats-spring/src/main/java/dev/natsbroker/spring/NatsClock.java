package dev.natsbroker.spring;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The time and the threads of a connection's listeners, relay, locks and provisioning. The time passes as the system's does, and jumps forward
 * when a test moves its {@link NatsScheduler}. It does not stand still with that scheduler: the server's timers go on, and so must the
 * listeners of a test that only holds up the retries of its publishes. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class NatsClock {
    private static final NatsClock SYSTEM = new NatsClock(NatsScheduler.system());

    /** How soon a waiting thread notices that the time was moved. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NatsScheduler scheduler;
    private final Object lock = new Object();
    private final SchedulerTimers timers;
    private final boolean canJump;

    private long lastSystemTime = System.nanoTime();
    private long lastSchedulerTime;
    private long skippedNanos;

    /** A wait with a limit in real time, such as {@code CountDownLatch::await}, which returns whether its condition holds. */
    @FunctionalInterface
    public interface TimedWait {
        boolean await(long time, TimeUnit unit) throws InterruptedException;
    }

    private NatsClock(NatsScheduler scheduler) {
        this.scheduler = scheduler;
        this.timers = new SchedulerTimers(scheduler);
        this.canJump = !(scheduler instanceof SystemScheduler);
        this.lastSchedulerTime = scheduler.nanoTime();
    }

    public static NatsClock system() {
        return SYSTEM;
    }

    /** Creates a clock. Its times cannot be compared with those of another. */
    public static NatsClock of(NatsScheduler scheduler) {
        return new NatsClock(scheduler);
    }

    /** Whether its time can be ahead of the timers of a library. */
    public boolean canJump() {
        return canJump;
    }

    public long nanoTime() {
        return canJump ? timeWithJumps() : System.nanoTime();
    }

    /** The system's time is read on both sides, so that a scheduler in real time never seems to have jumped. */
    private long timeWithJumps() {
        synchronized (lock) {
            long before = System.nanoTime();
            long schedulerTime = scheduler.nanoTime();
            long after = System.nanoTime();
            long moved = schedulerTime - lastSchedulerTime;
            if (moved > after - lastSystemTime + 2 * POLL_NANOS) {
                skippedNanos += moved;
            }
            lastSystemTime = before;
            lastSchedulerTime = schedulerTime;
            return after + skippedNanos;
        }
    }

    public long deadlineAfter(Duration time) {
        return nanoTime() + time.toNanos();
    }

    public boolean hasPassed(long deadline) {
        return nanoTime() - deadline >= 0;
    }

    /** Zero if the deadline has passed. */
    public Duration timeUntil(long deadline) {
        return Duration.ofNanos(Math.max(0, deadline - nanoTime()));
    }

    /** Repeats a wait until its condition holds or the deadline has passed, and returns whether it holds. Asks at least once. */
    public boolean awaitUntil(long deadline, TimedWait wait) throws InterruptedException {
        do {
            long left = Math.max(0, deadline - nanoTime());
            if (wait.await(canJump ? Math.min(left, POLL_NANOS) : left, TimeUnit.NANOSECONDS)) {
                return true;
            }
        } while (!hasPassed(deadline));
        return false;
    }

    /** Waits until a future has completed in any way, and returns whether it has. */
    public boolean awaitDone(long deadline, Future<?> future) throws InterruptedException {
        return awaitUntil(deadline, (left, unit) -> {
            try {
                future.get(left, unit);
                return true;
            } catch (TimeoutException | ExecutionException | CancellationException e) {
                return future.isDone();
            }
        });
    }

    public void sleep(Duration time) throws InterruptedException {
        awaitUntil(deadlineAfter(time), (left, unit) -> {
            unit.sleep(left);
            return false;
        });
    }

    /** Runs a task, which may block, on a thread of the scheduler. That has the given name and the caller's class loader meanwhile. */
    public void execute(String threadName, Runnable task) {
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        submit(() -> runAs(threadName, classes, task));
    }

    /**
     * Starts a thread without any thread-local value, by which a routing DataSource would choose a tenant's database. One of the scheduler may have
     * inherited such a value, or kept it from an earlier task.
     */
    public static Thread startFreshThread(String name, Runnable work) {
        Thread thread = new Thread(null, work, name, 0, false);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void runAs(String threadName, @Nullable ClassLoader classes, Runnable task) {
        Thread thread = Thread.currentThread();
        String formerName = thread.getName();
        ClassLoader formerClasses = thread.getContextClassLoader();
        thread.setName(threadName);
        thread.setContextClassLoader(classes);
        try {
            task.run();
        } finally {
            thread.setName(formerName);
            thread.setContextClassLoader(formerClasses);
        }
    }

    /** An application's executors are shut down before its listeners stop. */
    private void submit(Runnable task) {
        try {
            scheduler.execute(task);
        } catch (RejectedExecutionException e) {
            NatsScheduler.system().execute(task);
        }
    }

    /** Runs a task on a thread of the scheduler after a delay, unless the result is cancelled before that. */
    public Future<?> schedule(Runnable task, Duration delay) {
        return schedule(task, delay, this::submit);
    }

    /** The same on the given executor, which must not block. */
    public Future<?> schedule(Runnable task, Duration delay, Executor executor) {
        Timer due = new Timer();
        var unused = due.thenAccept(isDue -> {
            if (isDue) {
                executor.execute(task);
            }
        });
        if (canJump) {
            timers.add(due, delay);
        }
        return due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Cancelling creates no exception, because a listener with a timeout cancels one of these for each message. */
    private static final class Timer extends CompletableFuture<Boolean> {
        @Override
        public boolean cancel(boolean mayInterrupt) {
            return complete(false);
        }

        @Override
        public boolean isCancelled() {
            return !getNow(true);
        }
    }
}
