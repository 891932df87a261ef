package dev.natsbroker.spring.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apiguardian.api.API;

/**
 * The future of a publish, which knows whether the application has awaited it or attached a stage to it. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class ObservedFuture<T> extends CompletableFuture<T> {
    private volatile boolean isObserved;
    private volatile boolean isLeftToListener;

    /** Says that the stages of a future are the starter's own, and do not tell the application of a failure. */
    public static void leaveFailureToListener(CompletableFuture<?> future) {
        if (future instanceof ObservedFuture<?> observed) {
            observed.isLeftToListener = true;
        }
    }

    /** Whether the application would not learn of a failure. Also ask before the future completes, which removes the trace of {@code allOf}. */
    public final boolean isIgnored() {
        if (getNumberOfDependents() > 0) {
            isObserved = true;
        }
        return !isObserved || isLeftToListener;
    }

    /** A listener has taken the failure in place of the application, and publishes again with its next attempt. */
    public void failureTaken() {}

    protected final void noteObserved() {
        isObserved = true;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        noteObserved();
        return super.newIncompleteFuture();
    }

    /** Called by a stage of another future that composes or combines this one. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        noteObserved();
        return this;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        noteObserved();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        noteObserved();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        noteObserved();
        return super.join();
    }
}
