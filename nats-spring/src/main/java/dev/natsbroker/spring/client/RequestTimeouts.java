package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsClock;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Times requests out as {@link CompletableFuture#orTimeout} does. That hands each timer and its cancellation to the JDK's timer thread, which on
 * Java 25 adds a sixth to the processor time of a request. Most requests have their reply within a few milliseconds, so only those that are still
 * open at the next sweep get a timer. Thread-safe.
 */
public final class RequestTimeouts {
    private static final NatsClock CLOCK = NatsClock.system();
    private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Executor AT_NEXT_SWEEP =
            CompletableFuture.delayedExecutor(SWEEP_NANOS, TimeUnit.NANOSECONDS, Runnable::run);

    private static final Queue<Request> RECENT = new ConcurrentLinkedQueue<>();
    private static final AtomicBoolean IS_SWEEP_DUE = new AtomicBoolean();

    private record Request(CompletableFuture<?> reply, long deadline) {}

    private RequestTimeouts() {}

    /** Returns {@code reply}, which fails with a {@link java.util.concurrent.TimeoutException} unless it completes in time. */
    public static <T> CompletableFuture<T> limit(CompletableFuture<T> reply, Duration timeout) {
        long nanos = timeout.toNanos();
        if (nanos <= SWEEP_NANOS) {
            return reply.orTimeout(nanos, TimeUnit.NANOSECONDS);
        }
        RECENT.add(new Request(reply, CLOCK.nanoTime() + nanos));
        if (!IS_SWEEP_DUE.get() && IS_SWEEP_DUE.compareAndSet(false, true)) {
            AT_NEXT_SWEEP.execute(RequestTimeouts::sweep);
        }
        return reply;
    }

    /** Leaves what arrives meanwhile to the next sweep, or it would keep the timer thread from the timeouts. */
    private static void sweep() {
        IS_SWEEP_DUE.set(false);
        for (int left = RECENT.size(); left > 0; left--) {
            Request request = RECENT.remove();
            if (!request.reply.isDone()) {
                var unused = request.reply.orTimeout(request.deadline - CLOCK.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
    }
}
