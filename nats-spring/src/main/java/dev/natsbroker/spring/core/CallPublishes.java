package dev.natsbroker.spring.core;

import dev.natsbroker.spring.support.CallFailures;
import dev.natsbroker.spring.support.ObservedFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The asynchronous publishes that a listener's thread has made during one call. It keeps only those that have failed, since a call may make
 * millions. That thread adds the publishes, and any thread reports their outcomes.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CallPublishes {
    private static final Logger log = LoggerFactory.getLogger(CallPublishes.class);
    private static final ScopedValue<Collector> COLLECTOR = ScopedValue.newInstance();

    private final Collector collector;
    private final CallFailures failures = new CallFailures();

    /** Below zero until the call has ended and adds what it has made, so that zero is reached once. */
    private final AtomicLong unanswered = new AtomicLong();

    private final CountDownLatch answered = new CountDownLatch(1);

    /** Follows {@link #answered} when the stages of the last publish have run. */
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    private long made;

    private CallPublishes(Collector collector) {
        this.collector = collector;
    }

    /** Collects the publishes of one thread, which owns it. A call that makes none allocates nothing. */
    public static final class Collector {
        private final AtomicBoolean hasWarned = new AtomicBoolean();
        private @Nullable CallPublishes current;
        private @Nullable Thread owner;

        /** Extends a scope, in which it then collects the publishes of the calling thread. */
        public ScopedValue.Carrier addTo(ScopedValue.Carrier scope) {
            owner = Thread.currentThread();
            return scope.where(COLLECTOR, this);
        }

        /** Whether the current call has published nothing. */
        public boolean isEmpty() {
            return current == null;
        }

        /** Runs work whose publishes are not the call's, so that no message waits for them or fails with them. */
        public <T> T apart(Supplier<T> work) {
            CallPublishes own = current;
            current = null;
            try {
                return work.get();
            } finally {
                take();
                current = own;
            }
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

    /** A subtask of a structured task scope inherits the value, but runs on another thread. */
    private static @Nullable Collector collectorOfThisThread() {
        Collector collector = COLLECTOR.isBound() ? COLLECTOR.get() : null;
        return collector != null && Thread.currentThread().equals(collector.owner) ? collector : null;
    }

    /** Null unless the calling thread collects its publishes. */
    public static @Nullable CallPublishes ofThisThread() {
        Collector collector = collectorOfThisThread();
        if (collector == null) {
            return null;
        }
        if (collector.current == null) {
            collector.current = new CallPublishes(collector);
        }
        return collector.current;
    }

    /** Waits for what the calling thread has published so far in its call, and throws the {@link #failure}. */
    public static void awaitThoseOfThisThread() throws InterruptedException {
        Collector collector = collectorOfThisThread();
        CallPublishes publishes = collector == null ? null : collector.take();
        if (publishes != null) {
            publishes.answered.await(); // not for their stages, which may need a lock of the caller
            RuntimeException failure = publishes.failure();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** The future for a publish of this call. */
    public <T> ObservedFuture<T> newFuture() {
        return new ObservedFuture<>(failures);
    }

    CallFailures failures() {
        return failures;
    }

    /** Counts a publish, whose outcome may have been reported already. */
    public void add() {
        made++;
    }

    /**
     * Notes an outcome before its future completes, so that a call that has joined the future finds nothing to wait for.
     *
     * @return whether the caller must {@link #finish} after it has completed the future
     */
    public boolean answer(CompletableFuture<?> future, @Nullable RuntimeException failure) {
        if (failure != null && future instanceof ObservedFuture<?> observed) {
            failures.add(observed, failure);
        }
        boolean isLast = unanswered.decrementAndGet() == 0;
        if (isLast) {
            answered.countDown();
        }
        return isLast;
    }

    /** Ends the wait of {@link #whenFinished}. */
    public void finish() {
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

    /** Takes the failures, and returns the first unless the application has been shown one. */
    public @Nullable RuntimeException failure() {
        RuntimeException first = failures.take();
        if (first != null && !collector.hasWarned.getAndSet(true)) {
            log.warn(
                    "A listener's message fails because of a publish whose failure its method was not shown. To handle such a failure"
                            + " yourself, call join, get, handle, whenComplete or exceptionally on the future of the publish or on a"
                            + " stage of it, not only on their allOf; for a Mono, use onErrorResume");
        }
        return first;
    }
}
