package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Completes the futures of publishes on the threads for their dependent actions, and knows when those have run. Thread-safe. */
final class Completions {
    private static final int ALL = Integer.MAX_VALUE;

    /** Each completion holds one permit while it is queued or running. */
    private final Permits idle = new Permits();

    private final Executor fallback;

    /** {@code fallback} stands in for an executor of the application that has been shut down. */
    Completions(Executor fallback) {
        this.fallback = fallback;
    }

    /** Returns what hands the outcome over; {@link #awaitAll} waits for it from now on. */
    Runnable success(StreamMessage message, PublishAck ack) {
        return counted(message, () -> message.result().complete(ack));
    }

    /** As {@link #success}. Dependent actions see a {@link CompletionException}, as they do for the other futures of the templates. */
    Runnable failure(StreamMessage message, RuntimeException failure) {
        return counted(message, () -> message.result().completeExceptionally(new CompletionException(failure)));
    }

    private Runnable counted(StreamMessage message, Runnable completion) {
        idle.take();
        Runnable task = () -> {
            try {
                completion.run();
            } finally {
                idle.release();
            }
        };
        return () -> {
            try {
                message.continuations().execute(task);
            } catch (RejectedExecutionException e) {
                fallback.execute(task);
            }
        };
    }

    void awaitAll(Duration limit) throws InterruptedException {
        if (idle.tryAcquire(ALL, limit.toNanos(), TimeUnit.NANOSECONDS)) {
            idle.release(ALL);
        }
    }

    private static final class Permits extends Semaphore {
        private static final long serialVersionUID = 1L;

        Permits() {
            super(ALL);
        }

        /** Never blocks. */
        void take() {
            reducePermits(1);
        }
    }
}
