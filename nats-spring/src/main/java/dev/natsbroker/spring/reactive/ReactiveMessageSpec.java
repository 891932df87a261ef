package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.MessageSpec;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Mono;

/**
 * Fluent builder for a message, with the options of {@link MessageSpec}; see {@link ReactiveNatsOperations#to}. The message is built and sent
 * for each subscription, and an invalid option fails that subscription. Not thread-safe.
 *
 * @since 0.10.0
 */
public final class ReactiveMessageSpec {
    private final ReactiveNatsTemplate template;
    private Supplier<MessageSpec> message;

    ReactiveMessageSpec(ReactiveNatsTemplate template, Supplier<MessageSpec> message) {
        this.template = template;
        this.message = message;
    }

    private ReactiveMessageSpec with(UnaryOperator<MessageSpec> option) {
        Supplier<MessageSpec> before = message;
        message = () -> option.apply(before.get());
        return this;
    }

    /** Sets the payload; empty by default. */
    public ReactiveMessageSpec payload(@Nullable Object payload) {
        return with(spec -> spec.payload(payload));
    }

    /** Sets a payload of a generic type. */
    public <T> ReactiveMessageSpec payload(T payload, ParameterizedTypeReference<T> type) {
        return with(spec -> spec.payload(payload, type));
    }

    /** See {@link MessageSpec#header}. */
    public ReactiveMessageSpec header(String name, String... values) {
        return with(spec -> spec.header(name, values));
    }

    /** See {@link MessageSpec#headers}. */
    public ReactiveMessageSpec headers(@Nullable Headers headers) {
        return with(spec -> spec.headers(headers));
    }

    /** See {@link MessageSpec#key}. */
    public ReactiveMessageSpec key(@Nullable String key) {
        return with(spec -> spec.key(key));
    }

    /** See {@link MessageSpec#replyTo}. */
    public ReactiveMessageSpec replyTo(String subject) {
        return with(spec -> spec.replyTo(subject));
    }

    /** Sets how long a request waits for its reply. */
    public ReactiveMessageSpec timeout(Duration timeout) {
        return with(spec -> spec.timeout(timeout));
    }

    /** Publishes the message; see {@link ReactiveNatsOperations#publish}. */
    public Mono<Void> publish() {
        return send(spec -> {
                    spec.publish();
                    return CompletableFuture.completedFuture(true);
                })
                .then();
    }

    /** Sends a request; see {@link ReactiveNatsOperations#request}. */
    public <T> Mono<T> request(Class<T> replyType) {
        return send(spec -> spec.requestAsync(replyType));
    }

    /** Sends a request whose reply has a generic type. */
    public <T> Mono<T> request(ParameterizedTypeReference<T> replyType) {
        return send(spec -> spec.requestAsync(replyType));
    }

    private <T> Mono<T> send(Function<MessageSpec, CompletableFuture<T>> call) {
        Supplier<MessageSpec> complete = message;
        return template.hasSendInterceptors()
                ? PublishCalls.intercepted(
                        complete, MessageSpec::intercept, spec -> template.inTurn(() -> call.apply(spec)))
                : template.inTurn(() -> call.apply(complete.get()));
    }
}
