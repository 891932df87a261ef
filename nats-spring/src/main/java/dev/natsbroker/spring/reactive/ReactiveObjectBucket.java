package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.object.ObjectBucket;
import dev.natsbroker.spring.object.ObjectNotFoundException;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreWatchOption;
import org.reactivestreams.Publisher;
import org.springframework.core.io.Resource;
import org.springframework.core.io.buffer.DataBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * An {@link ObjectBucket} with reactive types: null results become empty publishers, and exceptions become error signals. Nothing happens
 * until the returned publisher is subscribed to.
 *
 * @since 0.1.0
 */
public interface ReactiveObjectBucket {
    /** Stores the content of a resource, replacing any object of that name. */
    Mono<ObjectInfo> put(String objectName, Resource content);

    /** Stores a byte array. */
    Mono<ObjectInfo> put(String objectName, byte[] content);

    /** Stores the buffers as they are emitted, and releases them. If the publisher fails, so does the result, and the old object is retained. */
    Mono<ObjectInfo> put(String objectName, Publisher<DataBuffer> content);

    /**
     * Emits the object's content chunk by chunk, on demand; the subscriber must release the buffers. If the object does not exist, fails with
     * a {@link java.io.FileNotFoundException}, like a {@link Resource}, caused by an {@link ObjectNotFoundException}. Fails at the end if the
     * size or digest does not match.
     */
    Flux<DataBuffer> get(String objectName);

    /** Emits the object's entire content; errors are as for {@link #get}. */
    Mono<byte[]> getBytes(String objectName);

    /** Emits an object's metadata; empty if the object does not exist. */
    Mono<ObjectInfo> info(String objectName);

    /** All objects that are not deleted. */
    Flux<ObjectInfo> list();

    /** Deletes an object; emits whether it existed. */
    Mono<Boolean> delete(String objectName);

    /** Renames an object. */
    Mono<ObjectInfo> rename(String objectName, String newName);

    /**
     * Emits the metadata of each object and then every change, until canceled. Changes beyond the demand go to a bounded buffer, whose
     * overflow terminates the watch with a {@link SubscriberOverflowException}. Survives lost connections.
     */
    Flux<ObjectInfo> watch(ObjectStoreWatchOption... options);
}
