package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.ObservedFuture;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous publishes that a listener's thread has made during one call. It keeps only those that have failed, since a call may make
 * millions. That thread adds the publishes, and any thread reports their outcomes.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CallPublishes {
    private static final ThreadLocal<Collector> COLLECTOR = new ThreadLocal<>();

    private record Failure(ObservedFuture<?> future, RuntimeException cause) {}

    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();

    /** Below zero until the call has ended and adds what it has made, so that zero is reached once. */
    private final AtomicLong unanswered = new AtomicLong();

    private final CountDownLatch answered = new CountDownLatch(1);

    /** Follows {@link #answered} when the stages of the last publish have run. */
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    private long made;

    private CallPublishes() {}

    /** Collects the publishes of one thread, which owns it. A call that makes none allocates nothing. */
    public static final class Collector {
        private @Nullable CallPublishes current;

        /** Collects from now on. */
        public void begin() {
            COLLECTOR.set(this);
        }

        /** Collects no more. */
        public void end() {
            COLLECTOR.remove();
        }

        /** Whether the current call has published nothing. */
        public boolean isEmpty() {
            return current == null;
        }

        /** Ends the call; returns null if it has published nothing. */
        public @Nullable CallPublishes take() {
            CallPublishes taken = current;
            current = null;
            if (taken != null && taken.unanswered.addAndGet(taken.made) <= 0) {
                taken.answered.countDown();
                taken.finished.complete(true);
            }
            return taken;
        }
    }

    /** Null unless the calling thread collects its publishes. */
    static @Nullable CallPublishes ofThisThread() {
        Collector collector = COLLECTOR.get();
        if (collector == null) {
            return null;
        }
        if (collector.current == null) {
            collector.current = new CallPublishes();
        }
        return collector.current;
    }

    /** Waits for what the calling thread has published so far in its call, and throws the {@link #failure}. */
    public static void awaitThoseOfThisThread() throws InterruptedException {
        Collector collector = COLLECTOR.get();
        CallPublishes publishes = collector == null ? null : collector.take();
        if (publishes != null) {
            publishes.answered.await(); // not for their stages, which may need a lock of the caller
            RuntimeException failure = publishes.failure();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** Counts a publish, whose outcome may have been reported already. */
    void add() {
        made++;
    }

    /**
     * Notes an outcome before its future completes, so that a call that has joined the future finds nothing to wait for.
     *
     * @return whether the caller must {@link #finish} after it has completed the future
     */
    boolean answer(CompletableFuture<?> future, @Nullable RuntimeException failure) {
        if (failure != null && future instanceof ObservedFuture<?> observed && observed.isIgnored()) {
            failures.add(new Failure(observed, failure));
        }
        boolean isLast = unanswered.decrementAndGet() == 0;
        if (isLast) {
            answered.countDown();
        }
        return isLast;
    }

    void finish() {
        finished.complete(true);
    }

    /** Whether all have their outcomes. */
    public boolean isFinished() {
        return finished.isDone();
    }

    /** Runs {@code action}, which may block, when all have their outcomes. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action handles its failures
    public void whenFinished(Runnable action) {
        finished.thenRun(action);
    }

    /** Takes the failures that the application has neither awaited nor attached a stage to, and returns the first. */
    public @Nullable RuntimeException failure() {
        RuntimeException first = null;
        for (Failure failure : failures) {
            if (failure.future().isIgnored()) {
                failure.future().failureTaken();
                first = first == null ? failure.cause() : first;
            }
        }
        return first;
    }
}
