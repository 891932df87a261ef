package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.object.AsyncObjectBucket;
import dev.natsbroker.spring.object.ObjectBucket;
import dev.natsbroker.spring.object.ObjectNotFoundException;
import dev.natsbroker.spring.object.ObjectWatch;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreWatchOption;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.InputStream;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.io.Resource;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An object store with reactive types. An application's own implementation of the blocking one runs on {@link ReactiveThreads} entirely. Immutable. */
final class DefaultReactiveObjectBucket implements ReactiveObjectBucket {
    private static final int READ_SIZE = 16 * 1024;

    private final ObjectBucket bucket;
    private final @Nullable AsyncObjectBucket async;
    private final Watches watches;
    private final String description;

    DefaultReactiveObjectBucket(ObjectBucket bucket, Watches watches) {
        this.bucket = bucket;
        this.async = bucket instanceof AsyncObjectBucket own ? own : null;
        this.watches = watches;
        this.description = "object store '" + bucket.getName() + "'";
    }

    @Override
    public Mono<ObjectInfo> put(String objectName, Resource content) {
        return upload(objectName, read(content::getInputStream), () -> bucket.put(objectName, content));
    }

    @Override
    public Mono<ObjectInfo> put(String objectName, byte[] content) {
        return upload(objectName, read(() -> new ByteArrayInputStream(content)), () -> bucket.put(objectName, content));
    }

    @Override
    public Mono<ObjectInfo> put(String objectName, Publisher<DataBuffer> content) {
        return upload(
                objectName,
                content,
                () -> bucket.put(objectName, DataBufferUtils.subscriberInputStream(content, Uploads.DEMAND)));
    }

    private Mono<ObjectInfo> upload(String objectName, Publisher<DataBuffer> content, Callable<ObjectInfo> blocking) {
        return write(
                async == null
                        ? ReactiveThreads.result(ReactiveThreads.<ObjectInfo>on(ReactiveThreads.SUBSCRIBERS, blocking))
                        : new Uploads(async).put(objectName, content));
    }

    private static Flux<DataBuffer> read(Callable<InputStream> content) {
        return DataBufferUtils.readInputStream(content, DefaultDataBufferFactory.sharedInstance, READ_SIZE)
                .cancelOn(ReactiveThreads.SIGNALS);
    }

    @Override
    public Flux<DataBuffer> get(String objectName) {
        Flux<DataBuffer> content = read(() -> bucket.get(objectName).getInputStream())
                .doOnError(FileNotFoundException.class, e -> explain(objectName, e));
        return ReactiveThreads.result(
                new SerialRequests<>(content, ReactiveThreads.LISTINGS, ReactiveThreads.DOWNLOADS), Uploads.DEMAND);
    }

    @Override
    public Mono<byte[]> getBytes(String objectName) {
        return ReactiveThreads.result(ReactiveThreads.<byte[]>on(
                        ReactiveThreads.LISTINGS, () -> bucket.get(objectName).getContentAsByteArray()))
                .doOnError(FileNotFoundException.class, e -> explain(objectName, e));
    }

    /** Resources throw FileNotFoundException. Attaches the exception that the other operations use for a missing object as its cause. */
    private void explain(String objectName, FileNotFoundException e) {
        if (e.getCause() == null) {
            e.initCause(new ObjectNotFoundException(bucket.getName(), objectName));
        }
    }

    @Override
    public Mono<ObjectInfo> info(String objectName) {
        return ReactiveThreads.call(() -> bucket.info(objectName));
    }

    @Override
    public Flux<ObjectInfo> list() {
        return ReactiveThreads.list(bucket::list);
    }

    @Override
    public Mono<Boolean> delete(String objectName) {
        return write(ReactiveThreads.call(() -> bucket.delete(objectName)));
    }

    @Override
    public Mono<ObjectInfo> rename(String objectName, String newName) {
        return write(ReactiveThreads.call(() -> bucket.rename(objectName, newName)));
    }

    @Override
    public Flux<ObjectInfo> watch(ObjectStoreWatchOption... options) {
        return watches.create(
                description,
                "OBJ_" + bucket.getName(),
                async == null ? null : async.connections(),
                (pace, onNext, onError) -> {
                    ObjectWatch watch =
                            async == null ? bucket.watch(onNext, options) : async.watch(pace, onNext, options);
                    return watch::close;
                });
    }

    private <R> Mono<R> write(Mono<R> call) {
        return watches.afterStarts(description, call);
    }
}
