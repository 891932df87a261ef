package dev.natsbroker.spring.core;

import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Completes the futures of publishes on the threads for their dependent actions, and knows when those have run. Outcomes are collected and
 * taken under the lock of the {@link OrderedPublisher}; the rest is thread-safe.
 */
final class Completions {
    private static final int ALL = Integer.MAX_VALUE;

    /** Each group holds one permit until all its futures are complete. */
    private final Permits idle = new Permits();

    private final Executor fallback;
    private List<Group> collected = new ArrayList<>();

    /** {@code fallback} stands in for an executor of the application that has been shut down. */
    Completions(Executor fallback) {
        this.fallback = fallback;
    }

    /** Collects an outcome; {@link #awaitAll} waits for it from now on. */
    void success(StreamMessage message, PublishAck ack) {
        groupFor(message).add(() -> message.result().complete(ack));
    }

    /** As {@link #success}. Dependent actions see a {@link CompletionException}, as they do for the other futures of the templates. */
    void failure(StreamMessage message, RuntimeException failure) {
        groupFor(message).add(() -> message.result().completeExceptionally(new CompletionException(failure)));
    }

    @SuppressWarnings("ReferenceEquality")
    private Group groupFor(StreamMessage message) {
        Executor executor = message.continuations();
        if (collected.isEmpty() || collected.get(collected.size() - 1).executor != executor || !isUnbounded(executor)) {
            idle.take();
            collected.add(new Group(executor));
        }
        return collected.get(collected.size() - 1);
    }

    /** Any other executor gets a task for each outcome: a task that submits another one might wait for its own place, or run it at once. */
    private static boolean isUnbounded(Executor executor) {
        return executor instanceof ReplyThreads || executor instanceof VirtualThreadTaskExecutor;
    }

    /** Takes the collected outcomes. Start them without a lock, since the application's executor may run them at once. */
    List<Group> take() {
        if (collected.isEmpty()) {
            return List.of();
        }
        List<Group> taken = collected;
        collected = new ArrayList<>();
        return taken;
    }

    void awaitAll(Duration limit) throws InterruptedException {
        if (idle.tryAcquire(ALL, limit.toNanos(), TimeUnit.NANOSECONDS)) {
            idle.release(ALL);
        }
    }

    /**
     * Outcomes that share their tasks. A task completes futures until none is left, but first submits another one, which takes over if a
     * dependent action blocks.
     */
    final class Group {
        private final Executor executor;
        private final List<Runnable> completions = new ArrayList<>();
        private final AtomicInteger begun = new AtomicInteger();
        private final AtomicInteger ended = new AtomicInteger();

        private Group(Executor executor) {
            this.executor = executor;
        }

        private void add(Runnable completion) {
            completions.add(completion);
        }

        void start() {
            try {
                executor.execute(this::work);
            } catch (RejectedExecutionException e) {
                fallback.execute(this::work);
            }
        }

        private void work() {
            if (begun.get() < completions.size() - 1) {
                start();
            }
            completeAll();
        }

        private void completeAll() {
            int own = 0;
            try {
                for (int next = begun.getAndIncrement(); next < completions.size(); next = begun.getAndIncrement()) {
                    own++;
                    completions.get(next).run();
                }
            } finally {
                if (own > 0 && ended.addAndGet(own) == completions.size()) {
                    idle.release();
                }
            }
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
