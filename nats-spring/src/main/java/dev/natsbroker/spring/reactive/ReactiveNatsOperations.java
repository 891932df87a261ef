package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.NoRespondersException;
import io.nats.client.Message;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reactive core NATS operations. Nothing happens until the returned publisher is subscribed to. Errors are those of {@code NatsOperations}.
 * Thread-safe.
 *
 * @since 0.1.0
 */
public interface ReactiveNatsOperations {
    /** Publishes a message; completes when the client library has accepted it. There is no acknowledgement. */
    Mono<Void> publish(String subject, @Nullable Object payload);

    /**
     * Sends a request; emits the reply or an error such as {@link NoRespondersException}. Canceling discards the reply; the request may still
     * have been processed.
     */
    <T> Mono<T> request(String subject, @Nullable Object payload, Class<T> replyType);

    /**
     * Starts building a message with headers, options or a generic reply type; subject and variables are as for {@link
     * dev.natsbroker.spring.core.NatsOperations#to}.
     *
     * @since 0.10.0
     */
    ReactiveMessageSpec to(String subject, Object... variables);

    /**
     * Emits the raw messages of a subject. Core NATS applies no back pressure to publishers, so messages beyond the demand go to a bounded
     * buffer, whose overflow terminates the subscription with a {@link SubscriberOverflowException}. Canceling unsubscribes. The flux survives
     * a connection loss, but fails if the connection is closed.
     *
     * @param subject the subject, which may contain wildcards
     * @param queueGroup the queue group, null for none
     */
    Flux<Message> receive(String subject, @Nullable String queueGroup);

    /** Emits the converted payloads of a subject; see {@link #receive}. An unreadable message terminates the flux with an error. */
    <T> Flux<T> subscribe(String subject, Class<T> type);

    /** Emits the converted payloads of a subject as a member of a queue group; see {@link #receive}. */
    <T> Flux<T> subscribe(String subject, String queueGroup, Class<T> type);

    /**
     * Emits the payloads of a subject, converted to a generic type; see {@link #receive}.
     *
     * @param queueGroup the queue group, null for none
     * @since 0.10.0
     */
    <T> Flux<T> subscribe(String subject, @Nullable String queueGroup, ParameterizedTypeReference<T> type);
}
