package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.StreamMessageSpec;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;
import reactor.core.publisher.Mono;

/**
 * Fluent builder for a message to a stream, with the options of {@link StreamMessageSpec}; see {@link ReactiveJetStreamOperations#to}. The
 * message is built and sent for each subscription, and an invalid option fails that subscription. Not thread-safe.
 *
 * @since 0.10.0
 */
public final class ReactiveStreamMessageSpec {
    private final PublishCalls calls;
    private final boolean isIntercepted;
    private Supplier<StreamMessageSpec> message;

    ReactiveStreamMessageSpec(PublishCalls calls, boolean isIntercepted, Supplier<StreamMessageSpec> message) {
        this.calls = calls;
        this.isIntercepted = isIntercepted;
        this.message = message;
    }

    private ReactiveStreamMessageSpec with(UnaryOperator<StreamMessageSpec> option) {
        Supplier<StreamMessageSpec> before = message;
        message = () -> option.apply(before.get());
        return this;
    }

    /** Sets the payload; empty by default. */
    public ReactiveStreamMessageSpec payload(@Nullable Object payload) {
        return with(spec -> spec.payload(payload));
    }

    /** Sets a payload of a generic type. */
    public <T> ReactiveStreamMessageSpec payload(T payload, ParameterizedTypeReference<T> type) {
        return with(spec -> spec.payload(payload, type));
    }

    /** See {@link StreamMessageSpec#header}. */
    public ReactiveStreamMessageSpec header(String name, String... values) {
        return with(spec -> spec.header(name, values));
    }

    /** See {@link StreamMessageSpec#headers}. */
    public ReactiveStreamMessageSpec headers(@Nullable Headers headers) {
        return with(spec -> spec.headers(headers));
    }

    /** See {@link StreamMessageSpec#key}. */
    public ReactiveStreamMessageSpec key(@Nullable String key) {
        return with(spec -> spec.key(key));
    }

    /** See {@link StreamMessageSpec#messageId}. */
    public ReactiveStreamMessageSpec messageId(String id) {
        return with(spec -> spec.messageId(id));
    }

    /** See {@link StreamMessageSpec#expectedStream}. */
    public ReactiveStreamMessageSpec expectedStream(String stream) {
        return with(spec -> spec.expectedStream(stream));
    }

    /** See {@link StreamMessageSpec#expectedLastSequence}. */
    public ReactiveStreamMessageSpec expectedLastSequence(long sequence) {
        return with(spec -> spec.expectedLastSequence(sequence));
    }

    /** See {@link StreamMessageSpec#expectedLastSubjectSequence(long)}. */
    public ReactiveStreamMessageSpec expectedLastSubjectSequence(long sequence) {
        return with(spec -> spec.expectedLastSubjectSequence(sequence));
    }

    /** See {@link StreamMessageSpec#expectedLastSubjectSequence(String, long)}. */
    public ReactiveStreamMessageSpec expectedLastSubjectSequence(String filter, long sequence) {
        return with(spec -> spec.expectedLastSubjectSequence(filter, sequence));
    }

    /** See {@link StreamMessageSpec#expectedLastMessageId}. */
    public ReactiveStreamMessageSpec expectedLastMessageId(String id) {
        return with(spec -> spec.expectedLastMessageId(id));
    }

    /** See {@link StreamMessageSpec#timeToLive}. */
    public ReactiveStreamMessageSpec timeToLive(Duration ttl) {
        return with(spec -> spec.timeToLive(ttl));
    }

    /** See {@link StreamMessageSpec#deliverAfter}. */
    public ReactiveStreamMessageSpec deliverAfter(Duration delay) {
        return with(spec -> spec.deliverAfter(delay));
    }

    /** See {@link StreamMessageSpec#deliverAt(Instant)}. */
    public ReactiveStreamMessageSpec deliverAt(Instant time) {
        return with(spec -> spec.deliverAt(time));
    }

    /** See {@link StreamMessageSpec#deliverAt(Instant, String)}. */
    public ReactiveStreamMessageSpec deliverAt(Instant time, String target) {
        return with(spec -> spec.deliverAt(time, target));
    }

    /** See {@link StreamMessageSpec#deliverOnSchedule}. */
    public ReactiveStreamMessageSpec deliverOnSchedule(String schedule, String target) {
        return with(spec -> spec.deliverOnSchedule(schedule, target));
    }

    /** See {@link StreamMessageSpec#timeout}. */
    public ReactiveStreamMessageSpec timeout(Duration timeout) {
        return with(spec -> spec.timeout(timeout));
    }

    /** Publishes the message; completes when a stream has stored it. If it fails, later messages with its key are still stored. */
    public Mono<PublishAck> publish() {
        return PublishCalls.toStream(
                isIntercepted
                        ? PublishCalls.intercepted(message, StreamMessageSpec::intercept, spec -> inTurn(() -> spec))
                        : inTurn(message));
    }

    private Mono<PublishAck> inTurn(Supplier<StreamMessageSpec> complete) {
        return calls.inTurn(() ->
                complete.get().onFailure(StreamMessageSpec.OnFailure.CONTINUE).publishAsync());
    }
}
