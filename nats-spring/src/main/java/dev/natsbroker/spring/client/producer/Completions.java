package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.GrowingThreads;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.client.UnboundedExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Tells callers the outcomes of their publishes, on the threads that they have chosen, and knows when that has been done. Outcomes are collected
 * and taken under the lock of the {@link Producer}; the rest is thread-safe.
 */
final class Completions {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int SUBMITTERS_MAX = 64;

    /** Each group holds one permit until all its callers are told. */
    private final Permits idle = new Permits();

    private final Executor ownThreads;
    /** An application's executor may block, or run a task at once that waits for a publish, and this thread may be needed for its answer. */
    private final Executor submitters = new GrowingThreads(1, SUBMITTERS_MAX, Duration.ofSeconds(1));

    private List<Group> collected = new ArrayList<>();

    /** {@code ownThreads} also stand in for an executor of the application that has been shut down. */
    Completions(Executor ownThreads) {
        this.ownThreads = ownThreads;
    }

    /** Collects an outcome; {@link #awaitAll} waits for it from now on. */
    @SuppressWarnings("ReferenceEquality")
    void add(PublishCall call, PublishOutcome outcome) {
        Executor executor = call.continuations();
        if (collected.isEmpty() || collected.get(collected.size() - 1).executor != executor || !isShareable(executor)) {
            idle.take();
            collected.add(new Group(executor));
        }
        collected
                .get(collected.size() - 1)
                .completions
                .add(call.trace().wrap(() -> call.then().accept(outcome)));
    }

    /** Any other executor gets a task for each outcome: a task that submits another one might wait for its own place, or run it at once. */
    private static boolean isShareable(@Nullable Executor executor) {
        return executor == null
                || executor instanceof UnboundedExecutor
                || executor instanceof VirtualThreadTaskExecutor;
    }

    /** Takes the collected outcomes, which are to be started without a lock. */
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
     * Outcomes that share their tasks. A task tells callers until none is left, but first submits another one, which takes over if a caller
     * blocks.
     */
    final class Group {
        private final @Nullable Executor executor;

        private final List<Runnable> completions = new ArrayList<>();
        private final AtomicInteger begun = new AtomicInteger();
        private final AtomicInteger ended = new AtomicInteger();

        private Group(@Nullable Executor executor) {
            this.executor = executor;
        }

        void start() {
            if (executor == null) {
                completeAll(null);
            } else if (isShareable(executor)) {
                submit();
            } else {
                submitters.execute(this::submit);
            }
        }

        private void submit() {
            try {
                Objects.requireNonNull(executor).execute(this::work);
            } catch (RuntimeException rejected) {
                ownThreads.execute(this::work);
            }
        }

        private void work() {
            if (begun.get() < completions.size() - 1) {
                submitSuccessor();
            }
            if (executor instanceof UnboundedExecutor) {
                completeAll(ThreadContext.EMPTY); // a new virtual thread would have to find that out first
            } else {
                completeAll(isShareable(executor) ? ThreadContext.beforeCall() : null);
            }
        }

        /** Few callers block, and a second thread would only compete for the outcomes. */
        private void submitSuccessor() {
            if (executor instanceof UnboundedExecutor own && begun.get() == 0) {
                own.executeNext(this::work);
            } else {
                submit();
            }
        }

        /** {@code context} is restored after each callback; null on a thread that belongs to others. */
        private void completeAll(@Nullable ThreadContext context) {
            int own = 0;
            try {
                for (int next = begun.getAndIncrement(); next < completions.size(); next = begun.getAndIncrement()) {
                    own++;
                    completions.get(next).run();
                    if (context != null) {
                        context.restore();
                    }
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
