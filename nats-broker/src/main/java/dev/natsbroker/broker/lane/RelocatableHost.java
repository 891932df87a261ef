package dev.natsbroker.broker.lane;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hosts a lane on an event loop or on a thread of its own. Thread-safe. Only the thread that has the lane passes it on, between two tasks, and the
 * tasks that it has queued follow. So the lane never runs on both threads.
 */
public final class RelocatableHost implements LaneHost {
    private final LaneHost loop;
    private final String name;

    /** Made by the first move. */
    private volatile @Nullable ScheduledExecutorService own;

    /** The same while it has the lane; null while the loop has. */
    private volatile @Nullable ScheduledExecutorService current;

    private volatile @Nullable Thread thread;
    private volatile boolean isClosed;

    /** @param name the name of the lane's own thread */
    public RelocatableHost(LaneHost loop, String name) {
        this.loop = loop;
        this.name = name;
    }

    @Override
    public boolean canRelocate() {
        return current == null && !isClosed;
    }

    @Override
    public void relocate() {
        executeUnlessStopped(() -> {
            if (canRelocate()) {
                if (own == null) {
                    own = newExecutor();
                }
                current = own;
            }
        });
    }

    @Override
    public void returnIf(BooleanSupplier isWanted) {
        executeUnlessStopped(() -> {
            if (!isClosed && isWanted.getAsBoolean()) {
                current = null;
            }
        });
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
        return current == null ? loop.isCurrent() : Thread.currentThread() == thread;
    }

    @Override
    public void execute(Runnable task) {
        Executor executor = current;
        (executor == null ? loop : executor).execute(() -> runOrForward(task));
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledExecutorService executor = current;
        Runnable following = () -> runOrForward(task);
        return executor == null ? loop.schedule(following, delay, unit) : executor.schedule(following, delay, unit);
    }

    private void runOrForward(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else {
            executeUnlessStopped(task);
        }
    }

    private void executeUnlessStopped(Runnable task) {
        try {
            execute(task);
        } catch (RejectedExecutionException e) {
            // the server is stopping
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
