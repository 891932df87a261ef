package dev.natsbroker.spring.core;

import static io.nats.client.support.NatsJetStreamConstants.EXPECTED_LAST_MSG_ID_HDR;
import static io.nats.client.support.NatsJetStreamConstants.EXPECTED_LAST_SEQ_HDR;
import static io.nats.client.support.NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_HDR;
import static io.nats.client.support.NatsJetStreamConstants.EXPECTED_LAST_SUB_SEQ_SUB_HDR;
import static io.nats.client.support.NatsJetStreamConstants.EXPECTED_STREAM_HDR;
import static io.nats.client.support.NatsJetStreamConstants.MSG_ID_HDR;
import static io.nats.client.support.NatsJetStreamConstants.MSG_TTL_HDR;
import static io.nats.client.support.NatsJetStreamConstants.NATS_SCHEDULE_HDR;
import static io.nats.client.support.NatsJetStreamConstants.NATS_SCHEDULE_TARGET_HDR;

import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.SubjectTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/** Builds a message and passes it to a sender. Not thread-safe. */
final class DefaultStreamMessageSpec implements StreamMessageSpec {
    private final Sender sender;
    private final PayloadConverters converters;
    private final SendInterceptors interceptors;
    private final String subject;
    private final @Nullable String template;
    private @Nullable Headers headers;
    private @Nullable Headers intercepted;
    private @Nullable Duration timeout;
    private @Nullable Object payload;
    private @Nullable OnFailure onFailure;

    /** Sends the completed message. */
    interface Sender {
        PublishAck send(DefaultStreamMessageSpec message);

        CompletableFuture<PublishAck> sendAsync(DefaultStreamMessageSpec message);
    }

    DefaultStreamMessageSpec(
            Sender sender,
            PayloadConverters converters,
            SendInterceptors interceptors,
            String subject,
            @Nullable String template) {
        this.sender = sender;
        this.converters = converters;
        this.interceptors = interceptors;
        this.subject = SubjectTemplate.requireNoWildcards(subject);
        this.template = template;
    }

    String subject() {
        return subject;
    }

    @Nullable
    String template() {
        return template;
    }

    /** Null unless the message has one of its own. */
    @Nullable
    Duration timeout() {
        return timeout;
    }

    /** Whether the payload is sent as it is. */
    boolean hasBytes() {
        return (payload instanceof Message<?> message ? message.getPayload() : payload) instanceof byte[];
    }

    @Override
    public void intercept() {
        intercepted = interceptors.isEmpty() ? null : interceptedHeaders();
    }

    private Headers interceptedHeaders() {
        return intercepted != null ? intercepted : interceptors.apply(subject, OutboundMessage.given(payload, headers));
    }

    OutboundMessage message() {
        OutboundMessage message = interceptors.isEmpty()
                ? OutboundMessage.to(
                        subject, payload, headers == null || headers.isEmpty() ? null : headers, converters)
                : OutboundMessage.intercepted(subject, payload, interceptedHeaders(), converters);
        Headers all = message.headers();
        if (pausesKey() && (all == null || !all.containsKey(MessageKeys.WIRE_HEADER))) {
            throw new IllegalStateException(
                    "Message to '" + subject + "' is to pause its key if it fails, but has none; give it a key");
        }
        return message;
    }

    /** Does not convert the payload. */
    @Nullable
    String encodedKey() {
        Object bare =
                payload instanceof Message<?> own ? MessageBuilder.createMessage(new byte[0], own.getHeaders()) : null;
        Headers all = OutboundMessage.of(bare, headers, converters).headers();
        return all == null ? null : all.getFirst(MessageKeys.WIRE_HEADER);
    }

    boolean hasChosenOnFailure() {
        return onFailure != null;
    }

    boolean pausesKey() {
        return onFailure == OnFailure.PAUSE_KEY;
    }

    /** Created on demand: most messages have none of their own. */
    private Headers ownHeaders() {
        if (headers == null) {
            headers = new Headers();
        }
        return headers;
    }

    @Override
    public StreamMessageSpec payload(@Nullable Object newPayload) {
        this.payload = newPayload;
        return this;
    }

    @Override
    public StreamMessageSpec header(String name, String... values) {
        OutboundMessage.putHeader(ownHeaders(), name, List.of(values));
        return this;
    }

    @Override
    public StreamMessageSpec headers(@Nullable Headers newHeaders) {
        if (newHeaders != null) {
            CopiedHeaders.putAll(newHeaders, ownHeaders());
        }
        return this;
    }

    @Override
    public StreamMessageSpec onFailure(OnFailure choice) {
        this.onFailure = choice;
        return this;
    }

    @Override
    public StreamMessageSpec messageId(String id) {
        return header(MSG_ID_HDR, id);
    }

    @Override
    public StreamMessageSpec expectedStream(String stream) {
        return header(EXPECTED_STREAM_HDR, stream);
    }

    @Override
    public StreamMessageSpec expectedLastSequence(long sequence) {
        return header(EXPECTED_LAST_SEQ_HDR, sequence(sequence));
    }

    @Override
    public StreamMessageSpec expectedLastSubjectSequence(long sequence) {
        return header(EXPECTED_LAST_SUB_SEQ_HDR, sequence(sequence));
    }

    @Override
    public StreamMessageSpec expectedLastSubjectSequence(String filter, long sequence) {
        return expectedLastSubjectSequence(sequence).header(EXPECTED_LAST_SUB_SEQ_SUB_HDR, filter);
    }

    private static String sequence(long sequence) {
        if (sequence < 0) {
            throw new IllegalArgumentException(
                    "Expected sequence is " + sequence + ", but must be 0 (nothing yet) or more");
        }
        return Long.toString(sequence);
    }

    @Override
    public StreamMessageSpec expectedLastMessageId(String id) {
        return header(EXPECTED_LAST_MSG_ID_HDR, id);
    }

    @Override
    public StreamMessageSpec timeToLive(Duration ttl) {
        if (ttl.toSeconds() < 1 || ttl.getNano() != 0) {
            throw new IllegalArgumentException(
                    "Time to live is " + ttl + ", but must be whole seconds, and one at least");
        }
        return header(MSG_TTL_HDR, ttl.toSeconds() + "s");
    }

    @Override
    public StreamMessageSpec deliverAt(Instant time, String target) {
        return deliverOnSchedule("@at " + DateTimeFormatter.ISO_INSTANT.format(time), target);
    }

    @Override
    public StreamMessageSpec deliverOnSchedule(String schedule, String target) {
        return header(NATS_SCHEDULE_HDR, schedule).header(NATS_SCHEDULE_TARGET_HDR, target);
    }

    @Override
    public StreamMessageSpec timeout(Duration newTimeout) {
        if (newTimeout.isNegative() || newTimeout.isZero()) {
            throw new IllegalArgumentException("timeout is " + newTimeout + ", but must be more than 0");
        }
        this.timeout = newTimeout;
        return this;
    }

    @Override
    public PublishAck publish() {
        return sender.send(this);
    }

    @Override
    public CompletableFuture<PublishAck> publishAsync() {
        return sender.sendAsync(this);
    }
}
