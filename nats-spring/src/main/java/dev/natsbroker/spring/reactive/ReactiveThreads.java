package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.GrowingThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads of the reactive templates, which use none of Reactor's shared schedulers. Each kind of work has its own limit, so that it delays no
 * other kind. Threads start on demand, and end when they are idle.
 */
final class ReactiveThreads {
    private static final int CALLS_MAX = 10 * Math.max(2, Runtime.getRuntime().availableProcessors());

    private static final int RESULTS_MAX = 200;

    /** Runs the application's code for subscriptions, which may block. It grows while its threads are blocked. */
    static final GrowingThreads SUBSCRIBERS = GrowingThreads.forCallbacks();

    /** Hands messages to the client library, which blocks only while a connection's outgoing queue is full. */
    static final GrowingThreads SENDS = SUBSCRIBERS.sibling(1, CALLS_MAX, Duration.ofMillis(100));

    /** Starts consumers and watches, of which an application may start thousands at once. */
    static final GrowingThreads SETUP = SUBSCRIBERS.sibling(4, CALLS_MAX, Duration.ofSeconds(1));

    /** Runs blocking calls. A call can wait for another, in the function of an update. */
    static final GrowingThreads CALLS = SUBSCRIBERS.sibling(CALLS_MAX, 10 * CALLS_MAX, Duration.ofSeconds(1));

    /** Reads the chunks of downloads, which frees their consumers. */
    static final GrowingThreads DOWNLOADS = SUBSCRIBERS.sibling(CALLS_MAX, 10 * CALLS_MAX, Duration.ofSeconds(1));

    /** Runs listings and starts downloads, which take long and may wait for a consumer. */
    static final GrowingThreads LISTINGS = SUBSCRIBERS.sibling(CALLS_MAX, 10 * CALLS_MAX, Duration.ofSeconds(1));

    /** Runs the application's code for the results of single calls, of which any number may be waiting. */
    private static final GrowingThreads RESULTS = SUBSCRIBERS.sibling(
            Math.min(RESULTS_MAX, Math.max(4, Runtime.getRuntime().availableProcessors())),
            RESULTS_MAX,
            Duration.ofMillis(10));

    /** For signals that belong to a subscription. Its workers are serial. */
    static final Scheduler SIGNALS = Schedulers.fromExecutor(SUBSCRIBERS, true);

    private ReactiveThreads() {}

    /** The number of tasks that wait for a thread of a kind with a limit. */
    static int waiting() {
        return Stream.of(SENDS, SETUP, CALLS, DOWNLOADS, LISTINGS, RESULTS)
                .mapToInt(GrowingThreads::waiting)
                .sum();
    }

    /** Emits the result of a blocking call to the application; empty if it is null. */
    static <R> Mono<R> call(Callable<? extends @Nullable R> call) {
        return result(ReactiveThreads.<R>on(CALLS, call));
    }

    /** Emits the elements that a blocking listing returns. */
    static <R> Flux<R> list(Callable<List<R>> listing) {
        return result(ReactiveThreads.<List<R>>on(LISTINGS, listing)).flatMapIterable(elements -> elements);
    }

    static Mono<Void> run(Runnable call) {
        return result(runOn(CALLS, call));
    }

    /** Emits the result of a single call to the application. */
    static <R> Mono<R> result(Mono<R> call) {
        ResultTask assembler = ResultTask.current();
        return Mono.defer(() -> call.publishOn(results(assembler)));
    }

    /** The same for a call whose result arrives in pieces. */
    static <R> Flux<R> result(Flux<R> call, int prefetch) {
        ResultTask assembler = ResultTask.current();
        return Flux.defer(() -> call.publishOn(results(assembler), prefetch));
    }

    /** A task that blocks on a call may have left the subscription to another thread, for example after a delay. */
    private static Scheduler results(@Nullable ResultTask assembler) {
        ResultTask subscriber = ResultTask.current();
        return Schedulers.fromExecutor(ResultTask.executor(RESULTS, subscriber == null ? assembler : subscriber), true);
    }

    /** Emits on the executor's thread. A cancellation does not interrupt the call, and discards its failure. */
    static <R> Mono<R> on(Executor executor, Callable<? extends @Nullable R> call) {
        return Mono.fromFuture(() -> {
            CompletableFuture<R> result = new CompletableFuture<>();
            // The function of an update may block on another call.
            executor.execute(new ResultTask(Schedulers.onSchedule(() -> complete(result, call)), null));
            return result;
        });
    }

    @SuppressWarnings("NullAway") // Reactor makes an empty Mono of null
    private static <R> void complete(CompletableFuture<R> result, Callable<? extends @Nullable R> call) {
        try {
            if (!result.isCancelled()) {
                result.complete(call.call());
            }
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        }
    }

    static Mono<Void> runOn(Executor executor, Runnable call) {
        return on(executor, Executors.callable(call, true)).then();
    }

    /** For one task that another thread submits later. It runs in the trace of the current thread. */
    static Executor inCurrentContext(Executor executor) {
        CompletableFuture<Runnable> submitted = new CompletableFuture<>();
        Runnable inContext = Schedulers.onSchedule(() -> submitted.join().run());
        return task -> {
            submitted.complete(task);
            executor.execute(inContext);
        };
    }

    /** Emits after a delay. */
    static Mono<Boolean> after(NatsClock clock, Duration delay) {
        return Mono.create(sink -> {
            Future<?> timer = clock.schedule(() -> sink.success(true), delay, SENDS);
            sink.onCancel(() -> timer.cancel(false));
        });
    }
}
