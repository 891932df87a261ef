package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.bucket.WatchPace;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/** Creates the watches of one template. Thread-safe. */
final class Watches {
    private static final int BACKLOG_AHEAD = 64;

    /** During an outage, a write must fail in time rather than wait for a watch. */
    private static final long START_SECONDS_MAX = 2;

    /** Starts a watch, which may block, and returns what closes it. */
    interface Start<T> {
        Runnable start(WatchPace pace, Consumer<T> onNext, Consumer<Throwable> onError);
    }

    /** A missing bucket in the form that {@link Outages} recognizes. */
    private static final class MissingStream extends JetStreamException {
        private static final long serialVersionUID = 1;

        final BucketNotFoundException bucket;

        MissingStream(BucketNotFoundException bucket) {
            super("The bucket's stream is missing", ErrorCodes.STREAM_NOT_FOUND, bucket);
            this.bucket = bucket;
        }
    }

    private final int buffer;
    private final Executor threads;
    private final Map<String, CompletableFuture<?>> starting = new ConcurrentHashMap<>();

    Watches(int buffer, Executor threads) {
        this.buffer = buffer;
        this.threads = threads;
    }

    /** @param connections null for an application's own implementation of the blocking operations */
    <T> Flux<T> create(String bucket, String stream, @Nullable NatsConnectionFactory connections, Start<T> start) {
        Flux<T> watch = watch(bucket, connections, start);
        if (connections == null) {
            return watch;
        }
        return new Outages(connections)
                .onceDeclared(stream, watch.onErrorMap(BucketNotFoundException.class, MissingStream::new))
                .onErrorMap(MissingStream.class, missing -> missing.bucket);
    }

    private <T> Flux<T> watch(String bucket, @Nullable NatsConnectionFactory connections, Start<T> start) {
        return Flux.defer(() -> {
            WatchPace pace =
                    new WatchPace(ReactiveThreads.SETUP, ReactiveThreads.SUBSCRIBERS, Math.min(buffer, BACKLOG_AHEAD));
            return PushedFlux.<T>create(
                            sink -> begin(
                                    bucket,
                                    connections,
                                    sink,
                                    () -> start.start(
                                            pace,
                                            entry -> {
                                                pace.offered();
                                                sink.next(entry);
                                            },
                                            sink::error)),
                            buffer,
                            bucket,
                            threads)
                    .doOnNext(entry -> pace.taken());
        });
    }

    private void begin(
            String bucket, @Nullable NatsConnectionFactory connections, FluxSink<?> sink, Supplier<Runnable> start) {
        Disposable.Composite resources = Disposables.composite();
        sink.onDispose(resources);
        Callable<Boolean> open = () -> {
            Runnable close = start.get();
            return resources.add(() -> ReactiveThreads.SETUP.execute(close));
        };
        Mono<Boolean> opening = connections == null
                ? ReactiveThreads.on(ReactiveThreads.CALLS, open)
                : new Outages(connections).request(open);
        CompletableFuture<Boolean> started = announce(bucket);
        resources.add(opening.doFinally(signal -> started.complete(true)).subscribe(null, sink::error));
    }

    private CompletableFuture<Boolean> announce(String bucket) {
        CompletableFuture<Boolean> started =
                new CompletableFuture<Boolean>().completeOnTimeout(false, START_SECONDS_MAX, TimeUnit.SECONDS);
        CompletableFuture<?> all = Objects.requireNonNull(starting.merge(bucket, started, CompletableFuture::allOf));
        all.thenRun(() -> starting.remove(bucket, all));
        return started;
    }

    /** Delays a write until the bucket's earlier watches have started, so that they see it. */
    <R> Mono<R> afterStarts(String bucket, Mono<R> write) {
        return Mono.defer(() -> {
            CompletableFuture<?> starts = starting.get(bucket);
            return starts == null ? write : Mono.fromFuture(starts, true).then(write);
        });
    }
}
