package dev.natsbroker.spring.reactive;

import io.nats.client.api.PublishAck;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reactive JetStream operations. Nothing happens until the returned publisher is subscribed to. Thread-safe. */
public interface ReactiveJetStreamOperations {
    /**
     * Publishes a message; completes when a stream has stored it.
     *
     * @param messageId id by which the stream drops duplicates, null for none
     */
    Mono<PublishAck> publish(String subject, @Nullable Object payload, @Nullable String messageId);

    /** Publishes a message; completes when a stream has stored it. */
    Mono<PublishAck> publish(String subject, @Nullable Object payload);

    /**
     * Consumes from an existing pull consumer. Messages are pulled in batches, no more than the subscriber has requested, and each must be
     * acknowledged through its {@link ReactiveDelivery}. The flux survives a connection loss, but fails if the consumer is deleted. On
     * cancellation, messages that were pulled but not emitted are nak'd.
     */
    <T> Flux<ReactiveDelivery<T>> consume(String stream, String consumer, Class<T> type);
}
