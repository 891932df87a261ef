package dev.natsbroker.broker.lane;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Hosts a lane on an event loop until it is moved to a thread of its own. Thread-safe. The move happens between two tasks of the loop, and tasks that
 * the loop has queued follow it, so the lane never runs on both threads.
 */
public final class RelocatableHost implements LaneHost {

    private final LaneHost loop;
    private final String name;
    private volatile @Nullable ScheduledThreadPoolExecutor own;
    private volatile @Nullable Thread thread;
    private volatile boolean isClosed;

    /** @param name the name of the lane's own thread */
    public RelocatableHost(LaneHost loop, String name) {
        this.loop = loop;
        this.name = name;
    }

    @Override
    public void relocate() {
        try {
            loop.execute(() -> {
                if (own == null && !isClosed) {
                    own = newExecutor();
                }
            });
        } catch (RejectedExecutionException e) {
            // the server is stopping
        }
    }

    private ScheduledThreadPoolExecutor newExecutor() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread started = new Thread(task, name);
            started.setDaemon(true);
            thread = started;
            return started;
        });
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    @Override
    public boolean isCurrent() {
        return own == null ? loop.isCurrent() : Thread.currentThread() == thread;
    }

    @Override
    public void execute(Runnable task) {
        Executor executor = own;
        if (executor == null) {
            loop.execute(() -> runOrForward(task));
        } else {
            executor.execute(task);
        }
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledExecutorService executor = own;
        return executor == null
                ? loop.schedule(() -> runOrForward(task), delay, unit)
                : executor.schedule(task, delay, unit);
    }

    private void runOrForward(Runnable task) {
        ExecutorService executor = own;
        if (executor == null) {
            task.run();
        } else if (!executor.isShutdown()) {
            executor.execute(task);
        }
    }

    @Override
    public void laneClosed() {
        isClosed = true;
        ExecutorService executor = own;
        if (executor != null) {
            executor.shutdown();
        }
    }
}
