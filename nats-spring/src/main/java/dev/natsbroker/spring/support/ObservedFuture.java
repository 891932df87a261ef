package dev.natsbroker.spring.support;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The future of a publish, or a stage that depends on it. In a listener's call, it notes whether the application would be shown a failure: a
 * stage such as {@code thenAccept} only passes that on. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@SuppressWarnings("FutureReturnValueIgnored") // its own callbacks cannot fail
public class ObservedFuture<T> extends CompletableFuture<T> {
    private final @Nullable CallFailures call;

    /** The future of the publish; null if this is that. */
    private final @Nullable ObservedFuture<?> source;

    private volatile boolean isWatched;
    private volatile boolean isLeftToListener;

    /** The two futures of the last combination before this stage, until they are watched. It passes on only one of their failures. */
    private volatile @Nullable Queue<ObservedFuture<?>> combined;

    /** @param call null outside of a listener's call */
    public ObservedFuture(@Nullable CallFailures call) {
        this.call = call;
        this.source = null;
    }

    /** A stage that depends on {@code before}. */
    protected ObservedFuture(ObservedFuture<?> before) {
        this.call = before.call;
        this.source = call == null ? null : before.publish();
        this.combined = before.combined;
    }

    /** Says that the stages of a future are the starter's own, and do not tell the application of a failure. */
    public static void leaveFailureToListener(CompletableFuture<?> future) {
        if (future instanceof ObservedFuture<?> observed) {
            observed.isLeftToListener = true;
        }
    }

    final boolean isLeftToListener() {
        return isLeftToListener;
    }

    /** Whether the application is shown a failure of this publish. */
    final boolean isWatched() {
        return isWatched && !isLeftToListener;
    }

    /** Says that the application is shown a failure of this publish. */
    public final void watch() {
        publish().isWatched = true;
    }

    /** The call has ended, and either the application knows of a failure, or the listener publishes again with its next attempt. */
    protected void failureTaken() {}

    private ObservedFuture<?> publish() {
        return source == null ? this : source;
    }

    private void noteHandler() {
        watch();
        if (call != null && source != null) {
            watchCombined();
            super.whenComplete((value, failure) -> call.shown(failure, false));
        }
    }

    /** Does not recurse, because a loop may have combined any number of publishes. */
    private void watchCombined() {
        if (combined == null) {
            return;
        }
        Queue<ObservedFuture<?>> stages = new ArrayDeque<>();
        for (ObservedFuture<?> stage = this; stage != null; stage = stages.poll()) {
            stage.watch();
            Queue<ObservedFuture<?>> inputs = stage.combined;
            if (inputs != null) {
                for (ObservedFuture<?> input = inputs.poll(); input != null; input = inputs.poll()) {
                    stages.add(input);
                }
            }
        }
    }

    private <E extends Throwable> E shown(E failure) {
        watch();
        if (call != null) {
            call.shown(failure, true);
        }
        return failure;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ObservedFuture<>(this);
    }

    @Override
    public T join() {
        watch(); // before the wait, which may be on another thread than the call
        try {
            return super.join();
        } catch (CompletionException e) {
            throw shown(e);
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        try {
            return super.get();
        } catch (ExecutionException e) {
            throw shown(e);
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (ExecutionException e) {
            throw shown(e);
        }
    }

    @Override
    public T getNow(T valueIfAbsent) {
        try {
            return super.getNow(valueIfAbsent);
        } catch (CompletionException e) {
            throw shown(e);
        }
    }

    @Override
    public Throwable exceptionNow() {
        return shown(super.exceptionNow());
    }

    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
        return call == null
                ? super.orTimeout(timeout, unit)
                : limit(new CompletableFuture<T>().orTimeout(timeout, unit));
    }

    @Override
    public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
        return call == null
                ? super.completeOnTimeout(value, timeout, unit)
                : limit(new CompletableFuture<T>().completeOnTimeout(value, timeout, unit));
    }

    /** The JDK cancels a timer by {@code whenComplete}, which would count as the application's. */
    private CompletableFuture<T> limit(CompletableFuture<T> timer) {
        super.whenComplete((value, failure) -> timer.cancel(false));
        timer.whenComplete((value, failure) -> {
            if (failure == null) {
                complete(value);
            } else if (!timer.isCancelled()) {
                completeExceptionally(failure);
            }
        });
        return this;
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return combined(super.thenCombine(other, action), other);
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return combined(super.thenAcceptBoth(other, action), other);
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
        return combined(super.runAfterBoth(other, action), other);
    }

    private <V> CompletableFuture<V> combined(CompletableFuture<V> stage, CompletionStage<?> other) {
        if (call != null && other instanceof ObservedFuture<?> observed) {
            ((ObservedFuture<V>) stage).combined = new ConcurrentLinkedQueue<>(List.of(this, observed));
        }
        return stage;
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        noteHandler();
        return super.whenComplete(action);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        noteHandler();
        return super.whenCompleteAsync(action, executor);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
        noteHandler();
        return super.handle(action);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> action) {
        return handleAsync(action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
        noteHandler();
        return super.handleAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
        noteHandler();
        return super.exceptionally(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
        return exceptionallyAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action, Executor executor) {
        noteHandler();
        return super.exceptionallyAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> action) {
        noteHandler();
        return super.exceptionallyCompose(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> action) {
        return exceptionallyComposeAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
        noteHandler();
        return super.exceptionallyComposeAsync(action, executor);
    }
}
