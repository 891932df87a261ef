package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Works that wait for the device, done at the same time: a file system makes many syncs durable with one write of its own journal, if they
 * are asked for together.
 */
public final class SideBySide {
    /** A work on the disk. */
    public interface Work {
        /** Does it. */
        void run() throws IOException;
    }

    private SideBySide() {}

    /**
     * Runs all works, on {@code helpers} and on the calling thread, and returns when all have ended. Whatever no helper has begun the caller
     * does itself, so that a helper may call this, too.
     *
     * @throws IOException the first failure, when all have ended
     */
    public static void run(Executor helpers, List<? extends Work> works) throws IOException {
        run(helpers, works, Integer.MAX_VALUE);
    }

    /** The same with at most {@code threadsMax} works at a time. */
    public static void run(Executor helpers, List<? extends Work> works, int threadsMax) throws IOException {
        List<FutureTask<Boolean>> tasks = new ArrayList<>();
        for (Work work : works) {
            FutureTask<Boolean> task = new FutureTask<>(() -> {
                work.run();
                return true;
            });
            tasks.add(task);
        }
        if (tasks.size() <= threadsMax) {
            tasks.stream().skip(1).forEach(task -> offer(helpers, task));
        } else {
            for (int i = 1; i < threadsMax; i++) {
                offer(helpers, () -> tasks.forEach(FutureTask::run));
            }
        }
        tasks.forEach(FutureTask::run); // does nothing for those that somebody has begun
        Throwable failure = null;
        for (FutureTask<Boolean> task : tasks) {
            Throwable own = failureOf(task);
            failure = failure == null ? own : failure;
        }
        if (failure instanceof IOException e) {
            throw e;
        } else if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
    }

    private static void offer(Executor helpers, Runnable task) {
        try {
            helpers.execute(task);
        } catch (RejectedExecutionException e) {
            return; // they have ended: the caller does it
        }
    }

    private static @Nullable Throwable failureOf(FutureTask<Boolean> task) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    task.get();
                    return null;
                } catch (InterruptedException e) {
                    interrupted = true; // the works go on, and so must who waits for them
                }
            }
        } catch (ExecutionException e) {
            return e.getCause();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
