package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs blocking disk operations in parallel: a file system completes many concurrent syncs with a single write to its own journal. */
public final class SideBySide {
    /** A blocking disk operation. */
    public interface Work {
        /** Performs the operation. */
        void run() throws IOException;
    }

    private SideBySide() {}

    /**
     * Runs all operations on {@code helpers} and on the calling thread, and returns when all have finished. The caller runs any that no helper
     * has started, so a helper may call this too.
     *
     * @throws IOException the first failure, after all have finished
     */
    public static void run(Executor helpers, List<? extends Work> works) throws IOException {
        run(helpers, works, Integer.MAX_VALUE);
    }

    /** Runs all operations, at most {@code threadsMax} at a time. */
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
        tasks.forEach(FutureTask::run); // does nothing for tasks that another thread has started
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
            return; // the helpers have shut down: the caller runs the tasks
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
                    interrupted = true; // the operations continue, so the wait must too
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
