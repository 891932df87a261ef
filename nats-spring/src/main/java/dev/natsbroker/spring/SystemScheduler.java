package dev.natsbroker.spring;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A scheduler in real time. */
record SystemScheduler(Executor threads) implements NatsScheduler {
    static final NatsScheduler DEFAULT = new SystemScheduler(daemonThreads());

    private static Executor daemonThreads() {
        FreshThreads factory = new FreshThreads("nats-client-");
        factory.setDaemon(true);
        return Executors.newCachedThreadPool(factory);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    /** Spring shuts an application's executors down before its connections, which still have publishes to finish. */
    @Override
    public void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            DEFAULT.execute(task);
        }
    }

    @Override
    public void schedule(Runnable task, Duration delay) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, this)
                .execute(task);
    }
}
