package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.object.AsyncObjectBucket;
import dev.natsbroker.spring.object.ObjectUpload;
import io.nats.client.api.ObjectInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Uploads objects by a chain of asynchronous publishes, so that waiting for the content holds no thread. */
record Uploads(AsyncObjectBucket bucket) {
    /** Number of buffers to prefetch. */
    static final int DEMAND = 16;

    Mono<ObjectInfo> put(String objectName, Publisher<DataBuffer> content) {
        return ReactiveThreads.result(Mono.usingWhen(
                ReactiveThreads.<ObjectUpload>on(ReactiveThreads.CALLS, () -> bucket.upload(objectName)),
                upload -> store(upload, content),
                upload -> Mono.empty(),
                (upload, failure) -> abort(upload),
                this::abort));
    }

    private static Mono<ObjectInfo> store(ObjectUpload upload, Publisher<DataBuffer> content) {
        Chunks chunks = new Chunks();
        Flux<byte[]> bytes =
                Flux.from(content).map(Uploads::takeBytes).doOnDiscard(DataBuffer.class, DataBufferUtils::release);
        return new SerialRequests<>(bytes, ReactiveThreads.CONTENTS) // the content may block
                .onErrorMap(Uploads::isWrapped, upload::sourceFailed)
                .concatMapIterable(chunks::add, DEMAND)
                .concatWith(Mono.fromSupplier(chunks::rest).filter(rest -> rest.length > 0))
                .concatMap(chunk -> write(upload, chunk))
                .then(ReactiveThreads.<ObjectInfo>on(ReactiveThreads.CALLS, upload::commit));
    }

    /** As in a blocking upload. An application's own exception passes unchanged, so that its handlers match. */
    private static boolean isWrapped(Throwable failure) {
        return failure instanceof IOException
                || failure instanceof IllegalStateException
                || failure instanceof IllegalArgumentException;
    }

    private static byte[] takeBytes(DataBuffer buffer) {
        try {
            byte[] bytes = new byte[buffer.readableByteCount()];
            buffer.read(bytes);
            return bytes;
        } finally {
            DataBufferUtils.release(buffer);
        }
    }

    private static Mono<Void> write(ObjectUpload upload, byte[] chunk) {
        return ReactiveThreads.<CompletableFuture<?>>on(ReactiveThreads.SENDS, () -> upload.write(chunk))
                .flatMap(ack -> Mono.fromFuture(ack)
                        .then()
                        .onErrorResume(failure ->
                                ReactiveThreads.runOn(ReactiveThreads.CALLS, () -> upload.explain(failure))));
    }

    /** If an outage has ended the upload, the chunks are removed after it. */
    private Mono<Void> abort(ObjectUpload upload) {
        Mono<Boolean> later = new Outages(bucket.connections()).request(Executors.callable(upload::abort, true));
        return ReactiveThreads.runOn(ReactiveThreads.CALLS, upload::abort)
                .doOnError(failure -> later.subscribe(null, upload::warnOfChunks))
                .onErrorComplete();
    }

    /** Cuts content into whole chunks. */
    private static final class Chunks {
        private final ByteArrayOutputStream partial = new ByteArrayOutputStream();

        List<byte[]> add(byte[] bytes) {
            List<byte[]> whole = new ArrayList<>();
            for (int at = 0; at < bytes.length; ) {
                int length = Math.min(bytes.length - at, ObjectUpload.CHUNK_BYTES - partial.size());
                partial.write(bytes, at, length);
                at += length;
                if (partial.size() == ObjectUpload.CHUNK_BYTES) {
                    whole.add(rest());
                }
            }
            return whole;
        }

        byte[] rest() {
            byte[] bytes = partial.toByteArray();
            partial.reset();
            return bytes;
        }
    }
}
