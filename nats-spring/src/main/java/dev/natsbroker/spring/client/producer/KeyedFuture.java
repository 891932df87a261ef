package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.support.CallFailures;
import dev.natsbroker.spring.support.ObservedFuture;
import java.util.Objects;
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
 * The future of a publish with a key whose caller has not said what a failure does to that key, or a stage that depends on it. It serves the two
 * kinds of program that were written before there was a choice. Thread-safe.
 *
 * <ul>
 *   <li>One joins its futures, and publishes the failed messages again. Its key is paused until it has seen a failure.
 *   <li>One gives each message a callback, and goes on publishing. It cannot close a gap, so its message fails alone.
 * </ul>
 */
public final class KeyedFuture<T> extends ObservedFuture<T> {
    /** What the futures of one publish share. */
    private static final class Usage implements KeyPolicy {
        private final PausedKeys pausedKeys;
        private volatile long order;
        private volatile @Nullable KeyChain chain;
        private volatile @Nullable KeyPause pause;
        private volatile @Nullable KeyedFuture<?> root;
        private volatile @Nullable KeyedFuture<?> lastStage;
        private volatile boolean hasCallback;
        private volatile boolean isWatched;

        Usage(PausedKeys pausedKeys) {
            this.pausedKeys = pausedKeys;
        }

        @Override
        public PausedKeys pausedKeys() {
            return pausedKeys;
        }

        @Override
        public void admitted(KeyChain joined, long given) {
            order = given;
            chain = joined;
        }

        @Override
        public Pause pause() {
            return hasCallback && !chain().isAwaited() && !isCombined() ? Pause.NONE : Pause.UNTIL_SEEN;
        }

        @Override
        public void failed(KeyPause cause) {
            pause = cause;
            if (isWatched) {
                cause.seen();
            }
        }

        /** Whether {@code allOf} or the like passes the result on to a future of another class. */
        boolean isCombined() {
            return hasOtherDependents(root) || hasOtherDependents(lastStage);
        }

        private static boolean hasOtherDependents(@Nullable KeyedFuture<?> future) {
            return future != null && future.getNumberOfDependents() > future.stages.get();
        }

        /** One that is attached after further publishes is a way to join. */
        void callbackAttached() {
            if (chain().endsWith(order)) {
                hasCallback = true;
            }
            watch();
        }

        void joined() {
            chain().awaited();
            watch();
        }

        private void watch() {
            isWatched = true;
            KeyPause cause = pause;
            if (cause != null) {
                cause.seen();
            }
        }

        private KeyChain chain() {
            return Objects.requireNonNull(chain);
        }
    }

    private final Usage usage;
    private final AtomicInteger stages = new AtomicInteger();

    /** Nobody may use the future before a producer has been called with its {@link #policy}. */
    public KeyedFuture(PausedKeys pausedKeys, @Nullable CallFailures call) {
        super(call);
        usage = new Usage(pausedKeys);
        usage.root = this;
    }

    private KeyedFuture(KeyedFuture<?> before) {
        super(before);
        usage = before.usage;
    }

    public KeyPolicy policy() {
        return usage;
    }

    @Override
    protected void failureTaken() {
        usage.watch();
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        if (usage.isCombined()) {
            usage.joined();
        }
        return super.completeExceptionally(failure);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        KeyedFuture<U> stage = new KeyedFuture<>(this);
        stages.incrementAndGet();
        usage.lastStage = stage;
        return stage;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        usage.joined();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        usage.joined();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        usage.joined();
        return super.join();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        if (isDone()) {
            usage.joined();
        }
        return super.getNow(valueIfAbsent);
    }

    @Override
    public boolean isCompletedExceptionally() {
        boolean hasFailed = super.isCompletedExceptionally();
        if (hasFailed) {
            usage.joined();
        }
        return hasFailed;
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        usage.callbackAttached();
        return super.whenComplete(action);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        usage.callbackAttached();
        return super.whenCompleteAsync(action, executor);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
        usage.callbackAttached();
        return super.handle(action);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
        usage.callbackAttached();
        return super.handleAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
        usage.callbackAttached();
        return super.exceptionally(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action, Executor executor) {
        usage.callbackAttached();
        return super.exceptionallyAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> action) {
        usage.callbackAttached();
        return super.exceptionallyCompose(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
        usage.callbackAttached();
        return super.exceptionallyComposeAsync(action, executor);
    }
}
