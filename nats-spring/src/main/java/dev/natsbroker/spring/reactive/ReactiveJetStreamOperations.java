package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.RedriveStatus;
import io.nats.client.api.PublishAck;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reactive JetStream operations. Nothing happens until the returned publisher is subscribed to. Thread-safe.
 *
 * @since 0.1.0
 */
public interface ReactiveJetStreamOperations {
    /**
     * Publishes a message; completes when a stream has stored it. A stream stores the messages that succeed in the order of the
     * subscriptions. Unlike {@link JetStreamOperations#publish(String, String, Object)}, it takes no key: use {@link #to} for that.
     *
     * @param messageId id by which the stream drops duplicates, null for none
     */
    Mono<PublishAck> publish(String subject, @Nullable Object payload, @Nullable String messageId);

    /** Publishes a message; completes when a stream has stored it. */
    Mono<PublishAck> publish(String subject, @Nullable Object payload);

    /**
     * Starts building a message with a key, headers or options; subject and variables are as for {@link JetStreamOperations#to}.
     *
     * @since 0.10.0
     */
    ReactiveStreamMessageSpec to(String subject, Object... variables);

    /**
     * Consumes from an existing pull consumer. Messages are pulled in batches, no more than the subscriber has requested, and each must be
     * acknowledged through its {@link ReactiveDelivery}. The flux waits while the server is unavailable, but fails if the consumer is deleted. On
     * cancellation, messages that were pulled but not emitted are nak'd; they are never more than the subscriber has received. At shutdown, it fails
     * with a {@link dev.natsbroker.spring.core.ConnectionStoppedException}.
     */
    <T> Flux<ReactiveDelivery<T>> consume(String stream, String consumer, Class<T> type);

    /**
     * Consumes messages of a generic type; see {@link #consume(String, String, Class)}.
     *
     * @since 0.10.0
     */
    <T> Flux<ReactiveDelivery<T>> consume(String stream, String consumer, ParameterizedTypeReference<T> type);

    /**
     * Starts returning dead letters, each to the consumer that gave up on it, as {@link JetStreamOperations#redrive} does.
     *
     * @param stream the stream that stores the dead letters
     */
    default Mono<RedriveStatus> redrive(String stream, Redrive redrive) {
        return noRedrive();
    }

    /** Emits the progress of the last {@link #redrive} of a stream. */
    default Mono<RedriveStatus> redriveStatus(String stream) {
        return noRedrive();
    }

    /** Cancels the {@link #redrive} of a stream; the dead letters that it has not reached stay there. */
    default Mono<RedriveStatus> cancelRedrive(String stream) {
        return noRedrive();
    }

    /** For implementations that were written before this interface had a redrive. */
    private Mono<RedriveStatus> noRedrive() {
        return Mono.error(new UnsupportedOperationException(
                getClass().getName() + " does not implement redrive; use ReactiveJetStreamTemplate"));
    }
}
