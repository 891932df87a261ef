package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.ReplyThreads;
import dev.natsbroker.spring.core.connection.DeferredCommands;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@link ReactiveNatsOperations} on a connection. Thread-safe.
 *
 * @since 0.1.0
 */
public final class ReactiveNatsTemplate implements ReactiveNatsOperations {
    /** Default number of messages buffered per subscription. */
    public static final int DEFAULT_BUFFER = 1_024;

    private final NatsOperations nats;
    private final NatsConnectionFactory connections;
    private final PayloadConverters converters;
    private final int buffer;
    private final Executor threads;
    private final PublishCalls calls;
    private final DeferredCommands subscriptions;

    /** Creates a template with the default buffer size. */
    public ReactiveNatsTemplate(NatsOperations nats, NatsConnectionFactory connections, PayloadConverters converters) {
        this(nats, connections, converters, DEFAULT_BUFFER);
    }

    /** Creates a template that buffers up to {@code buffer} messages per subscription. */
    public ReactiveNatsTemplate(
            NatsOperations nats, NatsConnectionFactory connections, PayloadConverters converters, int buffer) {
        this(nats, connections, converters, buffer, new ReplyThreads());
    }

    /** Creates a template that signals subscribers on {@code threads}, which subscribers may block. */
    public ReactiveNatsTemplate(
            NatsOperations nats,
            NatsConnectionFactory connections,
            PayloadConverters converters,
            int buffer,
            Executor threads) {
        this.nats = nats;
        this.connections = connections;
        this.converters = converters;
        this.buffer = buffer;
        this.threads = threads;
        this.calls = new PublishCalls(connections);
        this.subscriptions = connections instanceof DefaultNatsConnectionFactory own
                ? own.deferredCommands()
                : new DeferredCommands();
    }

    @Override
    public Mono<Void> publish(String subject, @Nullable Object payload) {
        if (hasSendInterceptors()) {
            return literal(subject).payload(payload).publish();
        }
        return inTurn(() -> {
                    nats.publish(subject, payload);
                    return CompletableFuture.completedFuture(true);
                })
                .then();
    }

    @Override
    public <T> Mono<T> request(String subject, @Nullable Object payload, Class<T> replyType) {
        return hasSendInterceptors()
                ? literal(subject).payload(payload).request(replyType)
                : inTurn(() -> nats.requestAsync(subject, payload, replyType));
    }

    @Override
    public ReactiveMessageSpec to(String subject, Object... variables) {
        return new ReactiveMessageSpec(this, () -> nats.to(subject, variables));
    }

    private ReactiveMessageSpec literal(String subject) {
        return new ReactiveMessageSpec(this, () -> nats.toLiteral(subject));
    }

    boolean hasSendInterceptors() {
        return nats.hasSendInterceptors();
    }

    <T> Mono<T> inTurn(Supplier<CompletableFuture<T>> send) {
        return calls.inTurn(() -> {
            Connection connection = connections.getConnectionIfPresent();
            if (connection != null) {
                subscriptions.sendOn(connection); // an application's own factory does not send them
            }
            return send.get();
        });
    }

    @Override
    public Flux<Message> receive(String subject, @Nullable String queueGroup) {
        return messages(subject, queueGroup).map(CopiedHeaders::mark);
    }

    private Flux<Message> messages(String subject, @Nullable String queueGroup) {
        return PushedFlux.create(
                sink -> new FluxSubscription(subject, queueGroup, sink).start(new Outages(connections), subscriptions),
                buffer,
                "subject '" + subject + "'",
                threads);
    }

    @Override
    public <T> Flux<T> subscribe(String subject, Class<T> type) {
        return messages(subject, null).map(message -> read(message, type));
    }

    @Override
    public <T> Flux<T> subscribe(String subject, String queueGroup, Class<T> type) {
        return messages(subject, queueGroup).map(message -> read(message, type));
    }

    @Override
    public <T> Flux<T> subscribe(String subject, @Nullable String queueGroup, ParameterizedTypeReference<T> type) {
        return messages(subject, queueGroup).map(message -> converters.<T>read(message, type.getType()));
    }

    private <T> T read(Message message, Class<T> type) {
        return converters.read(message, type);
    }
}
