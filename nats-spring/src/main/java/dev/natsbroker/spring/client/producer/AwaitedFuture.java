package dev.natsbroker.spring.client.producer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A future that the thread which waits for it can complete itself. That saves waking a thread of an executor, only for it to wake the waiting one.
 * A thread offers that only if nothing else depends on the future, so that it does not run the actions of others. Thread-safe.
 */
public class AwaitedFuture<T> extends CompletableFuture<T> {
    private static final Logger log = LoggerFactory.getLogger(AwaitedFuture.class);
    private static final Runnable NOTHING = () -> {};

    /** Takes the task that the waiting thread is to run. */
    private volatile @Nullable CompletableFuture<Runnable> waiter;

    /** Has a waiting thread run {@code completion}; returns false if none waits. */
    boolean handOver(Runnable completion) {
        CompletableFuture<Runnable> waiting = waiter;
        return waiting != null && waiting.complete(completion);
    }

    @Override
    public T join() {
        CompletableFuture<Runnable> task = offerToComplete();
        if (task != null) {
            run(task.join());
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        CompletableFuture<Runnable> task = offerToComplete();
        if (task != null) {
            try {
                task.get();
            } finally {
                runOrWithdraw(task);
            }
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Runnable> task = offerToComplete();
        if (task == null) {
            return super.get(timeout, unit);
        }
        try {
            task.get(timeout, unit);
        } finally {
            runOrWithdraw(task);
        }
        return super.get(0, unit);
    }

    /** A task may arrive just as the thread stops waiting. */
    private static void runOrWithdraw(CompletableFuture<Runnable> task) {
        task.complete(NOTHING);
        run(task.join());
    }

    /** The waiting thread is told only the future's result. */
    private static void run(Runnable completion) {
        try {
            completion.run();
        } catch (RuntimeException e) {
            log.error("A callback failed", e);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action cannot fail
    private @Nullable CompletableFuture<Runnable> offerToComplete() {
        if (isDone() || getNumberOfDependents() > 0) {
            return null;
        }
        CompletableFuture<Runnable> task = new CompletableFuture<>();
        super.handle((result, failure) -> task.complete(NOTHING)); // another thread may complete or cancel the future
        waiter = task;
        return task;
    }
}
