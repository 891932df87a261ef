package dev.natsbroker.autoconfigure.metrics;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** A query whose result serves all gauges of a scrape. It runs on another thread, so that a scrape does not hang with the database. Thread-safe. */
final class SharedQuery<T> {
    /** How long a result is used, and how long it is awaited. */
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private record Run<T>(long start, CompletableFuture<T> query, CompletableFuture<Optional<T>> timely) {
        boolean isOutdated() {
            return query.isDone() && System.nanoTime() - start > PERIOD.toNanos();
        }
    }

    private final SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("nats-meters-");
    private final Supplier<T> query;
    private final Object lock = new Object();
    private @Nullable Run<T> last;

    SharedQuery(Supplier<T> query) {
        this.query = query;
        threads.setDaemon(true);
    }

    /** Empty if the query has failed or is late. */
    Optional<T> result() {
        Run<T> run;
        synchronized (lock) {
            run = last == null || last.isOutdated() ? start() : last;
            last = run;
        }
        return run.timely().join();
    }

    private Run<T> start() {
        CompletableFuture<T> started = CompletableFuture.supplyAsync(query, threads);
        return new Run<>(
                System.nanoTime(),
                started,
                started.thenApply(Optional::of)
                        .exceptionally(failure -> Optional.empty())
                        .completeOnTimeout(Optional.empty(), PERIOD.toNanos(), TimeUnit.NANOSECONDS));
    }
}
