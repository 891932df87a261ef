package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.producer.AwaitedFuture;
import dev.natsbroker.spring.client.producer.KeyChain;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future of an asynchronous publish with a key, or a stage that depends on it. A failure holds up the later messages of the key until the
 * application has seen it, so these futures note when somebody asks for the result, or attaches an action that is told of a failure.
 */
final class KeyedFuture<T> extends AwaitedFuture<T> {
    /** What the futures of one publish share. */
    private static final class Attention {
        volatile boolean isPaid;
        volatile @Nullable KeyChain broken;

        void update() {
            KeyChain chain = broken;
            if (isPaid && chain != null) {
                chain.notice();
            }
        }
    }

    private final Attention attention;
    private final AtomicInteger stages = new AtomicInteger();

    KeyedFuture() {
        this(new Attention());
    }

    private KeyedFuture(Attention attention) {
        this.attention = attention;
    }

    /** Called before the future fails, so that an action can publish the message again. */
    void holdsUp(KeyChain chain) {
        // Dependents that are no stages of this future, as from allOf or thenCompose, pass the failure on to other
        // futures.
        if (getNumberOfDependents() > stages.get()) {
            watch();
        }
        attention.broken = chain;
        attention.update();
    }

    private void watch() {
        attention.isPaid = true;
        attention.update();
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        stages.incrementAndGet();
        return new KeyedFuture<>(attention);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        watch();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        watch();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        watch();
        return super.join();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        if (isDone()) {
            watch();
        }
        return super.getNow(valueIfAbsent);
    }

    @Override
    public boolean isCompletedExceptionally() {
        boolean hasFailed = super.isCompletedExceptionally();
        if (hasFailed) {
            watch();
        }
        return hasFailed;
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        watch();
        return super.whenComplete(action);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        watch();
        return super.whenCompleteAsync(action, executor);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
        watch();
        return super.handle(action);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> action) {
        return handleAsync(action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
        watch();
        return super.handleAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
        watch();
        return super.exceptionally(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
        return exceptionallyAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action, Executor executor) {
        watch();
        return super.exceptionallyAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> action) {
        watch();
        return super.exceptionallyCompose(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> action) {
        return exceptionallyComposeAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
        watch();
        return super.exceptionallyComposeAsync(action, executor);
    }
}
