package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.kv.AsyncKeyValueBucket;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.BucketWatch;
import dev.natsbroker.spring.kv.BucketWatcher;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.UndecodableValueException;
import io.nats.client.api.KeyValueWatchOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A bucket with reactive types. An application's own implementation of the blocking one runs on {@link ReactiveThreads} entirely. Immutable. */
final class DefaultReactiveKeyValueBucket<T> implements ReactiveKeyValueBucket<T> {
    private final KeyValueBucket<T> bucket;
    private final @Nullable AsyncKeyValueBucket<T> async;
    private final Watches watches;
    private final String description;

    DefaultReactiveKeyValueBucket(KeyValueBucket<T> bucket, Watches watches) {
        this.bucket = bucket;
        this.async = bucket instanceof AsyncKeyValueBucket<T> own ? own : null;
        this.watches = watches;
        this.description = "bucket '" + bucket.getName() + "'";
    }

    @Override
    public Mono<T> get(String key) {
        return async == null
                ? ReactiveThreads.call(() -> bucket.get(key))
                : getEntry(key).flatMap(entry -> Mono.justOrEmpty(entry.value()));
    }

    @Override
    public Mono<BucketEntry<T>> getEntry(String key) {
        AsyncKeyValueBucket<T> own = async;
        if (own == null) {
            return ReactiveThreads.call(() -> bucket.getEntry(key));
        }
        Mono<Supplier<@Nullable BucketEntry<T>>> decoder = Mono.<Supplier<@Nullable BucketEntry<T>>>defer(() ->
                        Mono.fromFuture(own.tryGetEntry(key, ReactiveThreads.inCurrentContext(ReactiveThreads.SENDS))))
                .onErrorResume(failure -> ReactiveThreads.on(ReactiveThreads.CALLS, () -> readBlocking(key)));
        return ReactiveThreads.result(decoder).mapNotNull(Supplier::get);
    }

    private Supplier<@Nullable BucketEntry<T>> readBlocking(String key) {
        BucketEntry<T> entry = bucket.getEntry(key);
        return () -> entry;
    }

    @Override
    public Mono<Long> put(String key, T value) {
        return write(ReactiveThreads.call(() -> bucket.put(key, value)));
    }

    @Override
    public Mono<Long> put(String key, T value, Duration timeToLive) {
        return write(ReactiveThreads.call(() -> bucket.put(key, value, timeToLive)));
    }

    @Override
    public Mono<Long> create(String key, T value) {
        return write(ReactiveThreads.call(() -> bucket.create(key, value)));
    }

    @Override
    public Mono<Long> create(String key, T value, Duration timeToLive) {
        return write(ReactiveThreads.call(() -> bucket.create(key, value, timeToLive)));
    }

    @Override
    public Mono<Long> update(String key, T value, long revision) {
        return write(ReactiveThreads.call(() -> bucket.update(key, value, revision)));
    }

    @Override
    public Mono<Long> update(String key, T value, long revision, Duration timeToLive) {
        return write(ReactiveThreads.call(() -> bucket.update(key, value, revision, timeToLive)));
    }

    @Override
    public Mono<T> update(String key, Function<@Nullable T, @Nullable T> function) {
        return write(ReactiveThreads.call(() -> bucket.update(key, function)));
    }

    @Override
    public Mono<T> update(String key, Function<@Nullable T, @Nullable T> function, Duration timeToLive) {
        return write(ReactiveThreads.call(() -> bucket.update(key, function, timeToLive)));
    }

    @Override
    public Mono<Void> delete(String key) {
        return write(ReactiveThreads.run(() -> bucket.delete(key)));
    }

    @Override
    public Mono<Void> purge(String key) {
        return write(ReactiveThreads.run(() -> bucket.purge(key)));
    }

    @Override
    public Flux<String> keys(String... filters) {
        return ReactiveThreads.list(() -> bucket.keys(filters));
    }

    @Override
    public Flux<BucketEntry<T>> history(String key) {
        return ReactiveThreads.list(() -> bucket.history(key));
    }

    @Override
    public Flux<BucketEntry<T>> watch(List<String> filters, KeyValueWatchOption... options) {
        return watches.create(
                description,
                "KV_" + bucket.getName(),
                async == null ? null : async.connections(),
                (pace, onNext, onError) -> {
                    BucketWatcher<T> watcher = new SinkWatcher<>(onNext, onError);
                    BucketWatch watch = async == null
                            ? bucket.watch(filters, watcher, options)
                            : async.watch(pace, filters, watcher, options);
                    return watch::close;
                });
    }

    private <R> Mono<R> write(Mono<R> call) {
        return watches.afterStarts(description, call);
    }

    private record SinkWatcher<T>(Consumer<BucketEntry<T>> entries, Consumer<Throwable> errors)
            implements BucketWatcher<T> {
        @Override
        public void onEntry(BucketEntry<T> entry) {
            entries.accept(entry);
        }

        @Override
        public void onError(NatsException error) {
            if (error instanceof UndecodableValueException) {
                errors.accept(error);
            } else {
                BucketWatcher.super.onError(error);
            }
        }
    }
}
