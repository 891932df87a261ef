package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.AwaitedFuture;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.client.producer.PublishFailure;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.OutboundMessage;
import io.micrometer.observation.Observation;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Hands the messages of a {@link JetStreamTemplate} to its connection's producer, within observations if they are enabled. Thread-safe. */
final class StreamSender implements DefaultStreamMessageSpec.Sender {
    private final NatsConnectionFactory connections;
    private final SendObservations observations;
    private final Executor continuations;
    private final Timeouts blocking;
    private volatile Timeouts asynchronous;

    StreamSender(
            NatsConnectionFactory connections,
            Duration timeout,
            SendObservations observations,
            Executor continuations) {
        this.connections = connections;
        this.observations = observations;
        this.continuations = continuations;
        this.blocking = Timeouts.of(timeout);
        this.asynchronous = blocking;
    }

    /** Waits for the connection, as the factory does. */
    static Producer producerOf(NatsConnectionFactory connections) {
        return connections instanceof DefaultNatsConnectionFactory own
                ? own.producer()
                : Producers.of(connections.getConnection(), connections.getJetStreamOptions());
    }

    void deliveryTimeout(Duration timeout) {
        asynchronous = Timeouts.ofDelivery(timeout, blocking.total());
    }

    @Override
    public PublishAck send(DefaultStreamMessageSpec spec) {
        OutboundMessage message = spec.message();
        if (!observations.selectsMessage()) {
            return publish(streamMessage(spec, message.headers(), message.body(), blocking));
        }
        Headers traced = new Headers(message.headers());
        return Objects.requireNonNull(observation(spec, traced)
                .observe(() -> publish(streamMessage(spec, traced, message.body(), blocking))));
    }

    private PublishAck publish(StreamMessage message) {
        Producer producer = producerOf(connections);
        return PublishFailures.ackOf(producer.publish(message), message, producer);
    }

    @Override
    public CompletableFuture<PublishAck> sendAsync(DefaultStreamMessageSpec spec) {
        OutboundMessage message = spec.message();
        // The message may be sent again long after the call, when the application has reused its array.
        byte[] body = spec.hasBytes() ? message.body().clone() : message.body();
        Observation untraced = observations.selectsMessage()
                ? observations.timed(NatsObservation.PUBLISH, spec.subject(), spec.template())
                : Observation.NOOP;
        if (untraced != null) {
            return publishAsync(streamMessage(spec, message.headers(), body, asynchronous), untraced.start());
        }
        Headers traced = new Headers(message.headers());
        Observation observation = observation(spec, traced).start();
        return publishAsync(streamMessage(spec, traced, body, asynchronous), observation);
    }

    private CompletableFuture<PublishAck> publishAsync(StreamMessage message, Observation observation) {
        Producer producer;
        try {
            producer = producerOf(connections);
        } catch (NatsException e) {
            observation.error(e).stop();
            return CompletableFuture.failedFuture(e);
        }
        AwaitedFuture<PublishAck> future = message.key() == null ? new AwaitedFuture<>() : new KeyedFuture<>();
        producer.publishAsync(message, continuations, future, outcome -> {
            if (outcome instanceof PublishOutcome.Stored stored) {
                try {
                    observation.stop();
                } finally {
                    future.complete(stored.ack());
                }
            } else {
                RuntimeException failure = PublishFailures.exceptionOf(outcome, message, producer);
                try {
                    observation.error(failure).stop();
                } finally {
                    fail(future, failure, outcome);
                }
            }
        });
        return future;
    }

    /** Dependent actions see a {@link CompletionException}, as they do for the other futures of the templates. */
    private static void fail(CompletableFuture<PublishAck> future, RuntimeException exception, PublishOutcome outcome) {
        if (future instanceof KeyedFuture<PublishAck> keyed
                && outcome instanceof PublishFailure failure
                && failure.chain() != null) {
            keyed.holdsUp(failure.chain());
        }
        future.completeExceptionally(new CompletionException(exception));
    }

    private static StreamMessage streamMessage(
            DefaultStreamMessageSpec spec, @Nullable Headers headers, byte[] body, Timeouts defaults) {
        Duration own = spec.timeout();
        return new StreamMessage(spec.subject(), headers, body, own == null ? defaults : Timeouts.of(own));
    }

    private Observation observation(DefaultStreamMessageSpec spec, Headers traced) {
        return observations.of(NatsObservation.PUBLISH, spec.subject(), spec.template(), traced);
    }
}
