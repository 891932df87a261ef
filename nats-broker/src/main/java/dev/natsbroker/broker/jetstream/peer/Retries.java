package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Retries operations that fail while the cluster is changing. Used on the owner's thread, where all futures complete. Timeouts are
 * {@linkplain ClusterClock#scaled scaled}.
 *
 * @param clusterClock times the attempts
 * @param owner runs the attempts
 */
public record Retries(ClusterClock clusterClock, Executor owner) {

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long WATCH_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int PAUSE_SHARE = 8;

    /** The result of the first attempt that succeeds, or the last failure after the timeout. */
    public <T> CompletableFuture<T> repeat(Duration timeout, Supplier<CompletableFuture<T>> attempt) {
        return repeat(clusterClock.scaled(timeout), attempt, clusterClock.nanoTime());
    }

    private <T> CompletableFuture<T> repeat(Duration timeout, Supplier<CompletableFuture<T>> attempt, long begin) {
        return guarded(attempt)
                .whenCompleteAsync((result, failure) -> {}, owner)
                .exceptionallyCompose(failure -> {
                    if (clusterClock.hasPassed(timeout, begin)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    long pause = Math.max(PAUSE_NANOS_MIN, (clusterClock.nanoTime() - begin) / PAUSE_SHARE);
                    return clusterClock
                            .pause(Duration.ofNanos(pause), owner)
                            .thenCompose(over -> repeat(timeout, attempt, begin));
                });
    }

    /** Like {@link #repeat}, but any failure other than 10008 is final. */
    public <T> CompletableFuture<T> repeatWhileUnavailable(Duration timeout, Supplier<CompletableFuture<T>> attempt) {
        return repeat(timeout, () -> {
                    CompletableFuture<T> result = guarded(attempt);
                    return result.handle((value, failure) ->
                                    failure != null && is(failure, JetStreamError.CLUSTER_NOT_AVAILABLE))
                            .thenCompose(isUnavailable -> isUnavailable
                                    ? Retries.<CompletableFuture<T>>unavailable()
                                    : CompletableFuture.completedFuture(result));
                })
                .thenCompose(result -> result);
    }

    /** Whether {@code condition} became true before the timeout. */
    public CompletableFuture<Boolean> await(Duration timeout, BooleanSupplier condition) {
        return repeat(
                        timeout,
                        () -> condition.getAsBoolean()
                                ? CompletableFuture.completedFuture(true)
                                : Retries.<Boolean>unavailable())
                .exceptionally(failure -> false);
    }

    /** Like {@link #await}, but it checks far less often, so that thousands of streams can wait at once. */
    public CompletableFuture<Void> watch(Duration timeout, BooleanSupplier condition) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        long begin = clusterClock.nanoTime();
        watch(
                over,
                () -> condition.getAsBoolean() || clusterClock.hasPassed(clusterClock.scaled(timeout), begin),
                begin);
        return over;
    }

    /** Completes as soon as {@code work} has ended, or when a {@link #watch} finds that it {@code isHopeless}. Never fails. */
    public CompletableFuture<Void> awaitEnd(Duration timeout, CompletableFuture<?> work, BooleanSupplier isHopeless) {
        CompletableFuture<Void> over = watch(timeout, () -> work.isDone() || isHopeless.getAsBoolean());
        work.whenCompleteAsync((result, failure) -> over.complete(null), owner);
        return over;
    }

    private void watch(CompletableFuture<Void> over, BooleanSupplier isOver, long begin) {
        if (isOver.getAsBoolean()) {
            over.complete(null);
        } else {
            long pause = Math.max(WATCH_NANOS_MIN, (clusterClock.nanoTime() - begin) / PAUSE_SHARE);
            clusterClock.after(Duration.ofNanos(pause), owner, () -> watch(over, isOver, begin));
        }
    }

    /** Fails with the error that asks a client to try again. */
    public static <T> CompletableFuture<T> unavailable() {
        return CompletableFuture.failedFuture(JetStreamError.CLUSTER_NOT_AVAILABLE.toException());
    }

    /** Starts work; an exception that it throws fails the future. */
    public static <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Completes with {@code answers}, which the requests fill, once each has ended; never fails. */
    public static <T> CompletableFuture<T> gather(T answers, Stream<? extends CompletableFuture<?>> requests) {
        return CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> answers);
    }

    /** Whether a future has failed with this error. */
    public static boolean is(Throwable failure, JetStreamError error) {
        return causeOf(failure) instanceof JetStreamException rejection
                && rejection.error().is(error);
    }

    /** The cause of a future's failure, without the wrappers of its stages. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? causeOf(cause) : failure;
    }
}
