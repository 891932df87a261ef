package dev.natsbroker.broker.jetstream.peer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The clock for timeouts between servers. It is not the broker's clock, which a test may stop: a network does not wait for that. Thread-safe. */
public interface ClusterClock {

    /** The real time. */
    ClusterClock REAL = new ClusterClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {
            CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, owner)
                    .execute(task);
        }
    };

    /** A monotonic reading in nanoseconds. */
    long nanoTime();

    /** Passes {@code task} to {@code owner} after {@code delay}. */
    void after(Duration delay, Executor owner, Runnable task);

    /** Whether {@code duration} has passed since a reading. */
    default boolean hasPassed(Duration duration, long sinceNanos) {
        return nanoTime() - sinceNanos >= duration.toNanos();
    }

    /** Completes on {@code owner} after {@code delay}. */
    default CompletableFuture<Void> pause(Duration delay, Executor owner) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        after(delay, owner, () -> over.complete(null));
        return over;
    }
}
