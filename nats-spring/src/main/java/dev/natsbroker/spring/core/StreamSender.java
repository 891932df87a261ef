package dev.natsbroker.spring.core;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.KeyPolicy;
import dev.natsbroker.spring.client.producer.KeyedFuture;
import dev.natsbroker.spring.client.producer.PausedKeys;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.MessageKeys;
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

    /** The thread that completes a listener's publish also acknowledges its message, which must not wait for a carrier. */
    private final Executor inListeners;

    private final Timeouts blocking;
    private final PausedKeys pausedKeys = new PausedKeys();
    private final KeyPolicy continuing = new KeyPolicy.Fixed(pausedKeys, KeyPolicy.Pause.NONE);
    private final KeyPolicy pausing = new KeyPolicy.Fixed(pausedKeys, KeyPolicy.Pause.UNTIL_RESUMED);
    private volatile Timeouts asynchronous;

    StreamSender(
            NatsConnectionFactory connections,
            Duration timeout,
            SendObservations observations,
            Executor continuations) {
        this.connections = connections;
        this.observations = observations;
        this.continuations = continuations;
        this.inListeners = continuations instanceof ReplyThreads own ? own.onPlatform() : continuations;
        this.blocking = Timeouts.of(timeout);
        this.asynchronous = blocking;
    }

    /** Waits for the connection, as the factory does. */
    static Producer producerOf(NatsConnectionFactory connections) {
        return connections instanceof DefaultNatsConnectionFactory own
                ? own.producer()
                : connections.producerOf(connections.getConnection());
    }

    void deliveryTimeout(Duration timeout) {
        asynchronous = Timeouts.ofDelivery(timeout, blocking.total());
    }

    void resumeKey(String key) {
        pausedKeys.resume(MessageKeys.encode(key));
    }

    /** For messages that pause no key, and fail if theirs is paused. */
    KeyPolicy continuing() {
        return continuing;
    }

    private KeyPolicy policyOf(DefaultStreamMessageSpec spec) {
        return spec.pausesKey() ? pausing : continuing;
    }

    /** A message that cannot be converted, as when its schema is not to be had, has failed like any other. */
    private OutboundMessage messageOf(DefaultStreamMessageSpec spec) {
        try {
            return spec.message();
        } catch (RuntimeException e) {
            String key = spec.pausesKey() ? spec.encodedKey() : null;
            if (key != null) {
                pausedKeys.pause(key, spec.subject());
            }
            throw e;
        }
    }

    /** So has one that gets no connection. */
    private Producer producerFor(DefaultStreamMessageSpec spec, StreamMessage message) {
        try {
            return producerOf(connections);
        } catch (NatsException e) {
            if (spec.pausesKey()) {
                pausedKeys.pause(Objects.requireNonNull(message.key()), message.subject());
            }
            throw e;
        }
    }

    @Override
    public PublishAck send(DefaultStreamMessageSpec spec) {
        OutboundMessage message = messageOf(spec);
        if (!observations.selectsMessage()) {
            return publish(spec, streamMessage(spec, message.headers(), message.body(), blocking));
        }
        Headers traced = new Headers(message.headers());
        return Objects.requireNonNull(observation(spec, traced)
                .observe(() -> publish(spec, streamMessage(spec, traced, message.body(), blocking))));
    }

    private PublishAck publish(DefaultStreamMessageSpec spec, StreamMessage message) {
        Producer producer = producerFor(spec, message);
        return PublishFailures.ackOf(producer.publish(message, policyOf(spec)), message, producer);
    }

    @Override
    public CompletableFuture<PublishAck> sendAsync(DefaultStreamMessageSpec spec) {
        OutboundMessage message = messageOf(spec);
        // The message may be sent again long after the call, when the application has reused its array.
        byte[] body = spec.hasBytes() ? message.body().clone() : message.body();
        Observation untraced = observations.selectsMessage()
                ? observations.timed(NatsObservation.PUBLISH, spec.subject(), spec.template())
                : Observation.NOOP;
        if (untraced != null) {
            return publishAsync(
                    spec,
                    streamMessage(spec, message.headers(), body, asynchronous),
                    untraced.start(),
                    CallerTrace.NONE);
        }
        Headers traced = new Headers(message.headers());
        Observation observation = observation(spec, traced).start();
        return publishAsync(
                spec, streamMessage(spec, traced, body, asynchronous), observation, CallerTrace.of(observation));
    }

    private CompletableFuture<PublishAck> publishAsync(
            DefaultStreamMessageSpec spec, StreamMessage message, Observation observation, CallerTrace trace) {
        CallPublishes call = CallPublishes.ofThisThread();
        Producer producer;
        try {
            producer = producerFor(spec, message);
        } catch (NatsException e) {
            observation.error(e).stop();
            return failedFuture(e, call);
        }
        CompletableFuture<PublishAck> future = message.key() == null || spec.hasChosenOnFailure()
                ? plainFuture(call)
                : new KeyedFuture<>(pausedKeys, call == null ? null : call.failures());
        KeyPolicy policy = future instanceof KeyedFuture<PublishAck> keyed ? keyed.policy() : policyOf(spec);
        producer.publishAsync(message, call == null ? continuations : inListeners, policy, outcome -> {
            if (outcome instanceof PublishOutcome.Stored stored) {
                try {
                    observation.stop();
                } finally {
                    complete(future, stored.ack(), null, call, trace);
                }
            } else {
                RuntimeException failure = PublishFailures.exceptionOf(outcome, message, producer);
                try {
                    observation.error(failure).stop();
                } finally {
                    complete(future, null, failure, call, trace);
                }
            }
        });
        if (call != null) {
            call.add();
        }
        return future;
    }

    private static CompletableFuture<PublishAck> failedFuture(NatsException failure, @Nullable CallPublishes call) {
        CompletableFuture<PublishAck> future = plainFuture(call);
        if (call != null) {
            call.add();
            call.answer(future, failure);
        }
        future.completeExceptionally(failure);
        return future;
    }

    private static CompletableFuture<PublishAck> plainFuture(@Nullable CallPublishes call) {
        return call == null ? new CompletableFuture<>() : call.newFuture();
    }

    private static void complete(
            CompletableFuture<PublishAck> future,
            @Nullable PublishAck ack,
            @Nullable RuntimeException failure,
            @Nullable CallPublishes call,
            CallerTrace trace) {
        boolean isLast = call != null && call.answer(future, failure);
        // Dependent actions see a CompletionException, as for the other futures of the templates.
        trace.complete(future, ack, failure == null ? null : new CompletionException(failure));
        if (call != null && isLast) {
            call.finish();
        }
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
