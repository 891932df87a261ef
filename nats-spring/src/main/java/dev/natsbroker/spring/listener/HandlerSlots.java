package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Limits the number of messages that a listener processes concurrently, and assigns them to threads. The receiving thread blocks until a slot
 * is free, so that a backlog builds up in the client library, where pending limits apply. With one slot and no executor, the receiving thread
 * processes messages itself. A message occupies its slot until its asynchronous result completes.
 */
final class HandlerSlots {
    private static final Logger log = OneLineLogger.of(HandlerSlots.class);

    private final String id;
    private final int concurrency;
    private final @Nullable Executor configured;
    private final NatsClock clock;
    private volatile Run current;
    private @Nullable ExecutorService own;

    /** The state between one start and stop, so that a message still waiting for a slot is not carried over to the next start. */
    private static final class Run {
        final RunningCalls calls;
        final Semaphore free;
        final @Nullable Executor executor;
        volatile boolean closed;

        Run(int concurrency, @Nullable Executor executor, NatsClock clock) {
            this.calls = new RunningCalls(clock);
            this.free = new Semaphore(concurrency);
            this.executor = executor;
        }
    }

    /** The arguments of {@link #run}, for a message that is kept for later. */
    record Task(Supplier<@Nullable CompletionStage<?>> work, Consumer<RejectedExecutionException> rejected) {}

    HandlerSlots(String id, int concurrency, @Nullable Executor configured, NatsClock clock) {
        this.clock = clock;
        this.id = id;
        this.concurrency = concurrency;
        this.configured = configured;
        this.current = new Run(concurrency, configured, clock);
    }

    /** Starts a run with all slots free, regardless of earlier runs. Called under the container's lock. */
    void open() {
        if (configured == null && concurrency > 1) {
            FreshThreads threads = new FreshThreads("nats-" + id + "-");
            threads.setDaemon(true);
            own = Executors.newFixedThreadPool(concurrency, threads);
        }
        current = new Run(concurrency, own == null ? configured : own, clock);
    }

    /**
     * Runs the task as soon as a slot is free; called on the receiving thread.
     *
     * @param task handles a message; returns a stage whose completion frees the slot, or null to free it immediately
     * @param rejected called instead if the executor rejects the task
     * @param subject names the message in the log
     */
    void run(
            Supplier<@Nullable CompletionStage<?>> task,
            Consumer<RejectedExecutionException> rejected,
            String subject) {
        Run run = current;
        if (!awaitSlot(run)) {
            log.warn(
                    "Listener '{}' was stopped before it could handle a message on '{}' that had arrived; it is lost",
                    id,
                    subject);
            return;
        }
        start(run, task, rejected);
    }

    /** Waits for a free slot, and only then asks which task is to get it, if any. Returns false if the listener was stopped. */
    boolean runNext(Supplier<@Nullable Task> choice) {
        Run run = current;
        if (!awaitSlot(run)) {
            return false;
        }
        Task task = choice.get();
        if (task == null) {
            run.free.release();
        } else {
            start(run, task.work(), task.rejected());
        }
        return true;
    }

    private static void start(
            Run run, Supplier<@Nullable CompletionStage<?>> task, Consumer<RejectedExecutionException> rejected) {
        if (run.executor == null) {
            runHere(run, task);
            return;
        }
        try {
            run.executor.execute(() -> runHere(run, task));
        } catch (RejectedExecutionException e) {
            run.free.release();
            rejected.accept(e);
        }
    }

    /** Returns whether a slot was acquired. On stop, the receiving thread is interrupted, or gets the slot of an interrupted handler. */
    private static boolean awaitSlot(Run run) {
        try {
            run.free.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        if (run.closed) {
            run.free.release();
            return false;
        }
        return true;
    }

    private static void runHere(Run run, Supplier<@Nullable CompletionStage<?>> task) {
        RunningCalls.Call call = run.calls.begin();
        CompletionStage<?> pending = null;
        try {
            pending = task.get();
        } finally {
            if (pending == null) {
                release(run, call);
            }
        }
        if (pending != null) {
            pending.whenComplete((value, failure) -> release(run, call));
        }
    }

    private static void release(Run run, RunningCalls.Call call) {
        call.end();
        run.free.release();
    }

    /** How long the oldest message in process has had its slot. */
    Duration longestCall() {
        return current.calls.longest();
    }

    /** Whether the receiving thread handles messages itself, so that ending it interrupts a handler. */
    boolean areReceivingThreads() {
        return current.executor == null;
    }

    /** Waits until no message is being processed; returns false on timeout. */
    boolean awaitIdle(Duration limit) {
        Semaphore slots = current.free;
        try {
            boolean idle = clock.awaitUntil(
                    clock.deadlineAfter(limit), (time, unit) -> slots.tryAcquire(concurrency, time, unit));
            if (idle) {
                slots.release(concurrency);
            }
            return idle;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Rejects all further messages. */
    void refuse() {
        current.closed = true;
    }

    /** Stops the listener's own threads; under the container's lock. */
    void close() {
        ExecutorService threads = own;
        own = null;
        if (threads != null) {
            threads.shutdownNow();
        }
    }
}
