package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.micrometer.observation.Observation;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.nats.client.Message;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * A message from a consumer that must be acknowledged. An acknowledgement is sent only when its {@code Mono} is subscribed to.
 *
 * @param <T> type of the value
 * @since 0.1.0
 */
public final class ReactiveDelivery<T> {
    private final DeliveryInProgress progress;
    private final Message message;
    private final PayloadConverters converters;
    private final Type type;
    private volatile boolean isMarked;

    ReactiveDelivery(DeliveryInProgress progress, PayloadConverters converters, Type type) {
        this.progress = progress;
        this.message = progress.message();
        this.converters = converters;
        this.type = type;
    }

    /**
     * Returns the converted payload.
     *
     * @throws PayloadConversionException if the payload is not of this type: {@link #term()} prevents its redelivery
     */
    public T value() {
        try {
            return converters.read(message, type);
        } catch (RuntimeException e) {
            progress.failed(e);
            throw e;
        }
    }

    /**
     * A Reactor context with the observation of this delivery. Pass it to {@code contextWrite}, so that asynchronous work continues the sender's
     * trace.
     *
     * @since 0.8.0
     */
    public ContextView context() {
        Observation observation = progress.observation();
        return observation == null ? Context.empty() : Context.of(ObservationThreadLocalAccessor.KEY, observation);
    }

    DeliveryInProgress progress() {
        return progress;
    }

    /**
     * The key that the sender has given the message; null if it has none.
     *
     * @since 0.5.0
     */
    public @Nullable String key() {
        return MessageKeys.in(message.getHeaders());
    }

    /** The client library's original message. */
    public Message message() {
        if (!isMarked) { // only once, because the application may change its headers
            CopiedHeaders.mark(message);
            isMarked = true;
        }
        return message;
    }

    /** Acknowledges the message; completes without waiting for the server. */
    public Mono<Void> ack() {
        return answer(() -> RangeAcks.acknowledge(message));
    }

    /** Acknowledges the message; completes when the server has confirmed it. */
    public Mono<Void> ackConfirmed(Duration timeout) {
        return ReactiveThreads.<Void>on(ReactiveThreads.CALLS, () -> {
                    message.ackSync(timeout);
                    progress.endIfOver();
                    return null;
                })
                .publishOn(ReactiveThreads.SIGNALS)
                .onErrorMap(
                        TimeoutException.class,
                        e -> new NatsTimeoutException(
                                "The acknowledgement of a message of '" + message.getSubject()
                                        + "' was not confirmed within " + timeout,
                                e));
    }

    /** Negatively acknowledges the message, requesting redelivery after {@code delay}. */
    public Mono<Void> nak(Duration delay) {
        return answer(() -> message.nakWithDelay(delay));
    }

    /** Terminates the message, so that it is not redelivered. */
    public Mono<Void> term() {
        return answer(message::term);
    }

    /** Signals that processing is in progress, which resets the ack wait timer. */
    public Mono<Void> inProgress() {
        return answer(() -> {
            message.inProgress();
            progress.restartAckWait();
        });
    }

    private Mono<Void> answer(Runnable send) {
        return new AnswerMono(() -> {
            send.run();
            progress.endIfOver();
        });
    }
}
