package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.GrowingThreads;
import dev.natsbroker.spring.core.ReplyThreads;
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
 * other kind. Threads start on demand, and end when they are idle. Only the application's code for single calls runs on virtual threads; {@link GrowingThreads}
 * says why.
 */
final class ReactiveThreads {
    private static final int CALLS_MAX = 10 * Math.max(2, Runtime.getRuntime().availableProcessors());

    /** Results that compute would otherwise get a platform thread each. */
    private static final int RESULTS_WITHOUT_CARRIER_MAX = 200;

    /** Publishes in turn, and runs the subscribers of consumers, between whose calls it pulls and acknowledges. It grows while its threads are blocked. */
    static final GrowingThreads SUBSCRIBERS = GrowingThreads.unlimited();

    /** Runs the application's code that supplies an upload. */
    static final ReplyThreads CONTENTS = new ReplyThreads(SUBSCRIBERS);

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
    private static final ReplyThreads RESULTS = new ReplyThreads(SUBSCRIBERS.sibling(
            Math.clamp(Runtime.getRuntime().availableProcessors(), 4, RESULTS_WITHOUT_CARRIER_MAX),
            RESULTS_WITHOUT_CARRIER_MAX,
            Duration.ofMillis(10)));

    private static final Scheduler RESULT_SIGNALS = Schedulers.fromExecutor(RESULTS, true);

    /** For signals that belong to a subscription. Its workers are serial. */
    static final Scheduler SIGNALS = Schedulers.fromExecutor(SUBSCRIBERS, true);

    private ReactiveThreads() {}

    /** The number of tasks that wait for a thread of a kind with a limit. */
    static int waiting() {
        return RESULTS.waiting()
                + Stream.of(SENDS, SETUP, CALLS, DOWNLOADS, LISTINGS)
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
        return call.publishOn(RESULT_SIGNALS);
    }

    /** The same for a call whose result arrives in pieces. One task emits them as long as they come, so it must not hold a carrier. */
    static <R> Flux<R> result(Flux<R> call, int prefetch) {
        return call.publishOn(SIGNALS, prefetch);
    }

    /** Emits on the executor's thread. A cancellation does not interrupt the call, and discards its failure. */
    static <R> Mono<R> on(Executor executor, Callable<? extends @Nullable R> call) {
        return Mono.fromFuture(() -> {
            CompletableFuture<R> result = new CompletableFuture<>();
            executor.execute(Schedulers.onSchedule(() -> complete(result, call)));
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
