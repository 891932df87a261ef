package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.client.InterceptedMessage;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.impl.Headers;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The {@link TransactionalPublisher} for R2DBC. It writes messages to the outbox table in the subscriber's reactive transaction, so they are
 * published if and only if that commits. Without a transaction, and after its end, each row commits by itself.
 *
 * <p>Nothing happens until the result is subscribed to, and it has to be part of the transaction's chain. Each subscription converts and checks
 * the value and writes a message, with a new {@code Nats-Msg-Id} unless the headers have one. All failures are error signals. Thread-safe.
 *
 * @since 0.5.0
 */
public final class ReactiveTransactionalPublisher {
    private final ReactiveOutbox outbox;
    private final PayloadConverters converters;
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /**
     * Creates a publisher.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ReactiveTransactionalPublisher(ReactiveOutbox outbox, PayloadConverters converters) {
        this.outbox = outbox;
        this.converters = converters;
    }

    /**
     * Sets the interceptors, which run for each subscription.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void useSendInterceptors(SendInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    /** Publishes a value to a subject, which orders it unless it is a Spring {@code Message} with a key. */
    public Mono<Void> publish(String subject, @Nullable Object value) {
        return publish(subject, value, null);
    }

    /** Publishes a value, or a Spring {@code Message}, with additional headers to a subject, which orders it unless it has a key. */
    public Mono<Void> publish(String subject, @Nullable Object value, @Nullable Headers headers) {
        return add(() -> KeyedMessage.of(subject, value, headers, converters));
    }

    /** Publishes a value to a subject, after the earlier messages with this key, whatever their subjects. The key is sent with the message. */
    public Mono<Void> publishInOrder(@Nullable String key, String subject, @Nullable Object value) {
        return publishInOrder(key, subject, value, null);
    }

    /** The same as {@link #publish(String, Object, Headers)} with a key, which replaces one in the headers unless it is null. */
    public Mono<Void> publishInOrder(
            @Nullable String key, String subject, @Nullable Object value, @Nullable Headers headers) {
        return add(() -> KeyedMessage.withKey(key, subject, value, headers, converters));
    }

    private Mono<Void> add(Supplier<KeyedMessage> message) {
        return Mono.deferContextual(context -> {
                    KeyedMessage keyed = message.get();
                    return outbox.add(
                            keyed.key(),
                            interceptors.isEmpty()
                                    ? keyed.message()
                                    : SendInterceptors.withScopedValues(
                                            context.stream(),
                                            () -> InterceptedMessage.of(keyed.message(), interceptors)));
                })
                // An onErrorContinue further down would otherwise turn a failed insert into a success.
                .onErrorStop();
    }
}
