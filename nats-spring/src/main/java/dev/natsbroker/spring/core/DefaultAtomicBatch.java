package dev.natsbroker.spring.core;

import static io.nats.client.support.NatsJetStreamConstants.NATS_BATCH_COMMIT_HDR;
import static io.nats.client.support.NatsJetStreamConstants.NATS_BATCH_ID_HDR;
import static io.nats.client.support.NatsJetStreamConstants.NATS_BATCH_SEQUENCE_HDR;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.KeyPolicy;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.client.producer.PublishOutcome;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.NUID;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Default {@link AtomicBatch}. The first message waits for the stream's empty reply, so that a stream without batch support fails fast.
 * Intermediate messages are sent without waiting, and the reply to the last message acknowledges the whole batch. Not thread-safe.
 */
final class DefaultAtomicBatch implements AtomicBatch, DefaultStreamMessageSpec.Sender {
    private final NatsConnectionFactory connectionFactory;
    private final PayloadConverters converters;
    private final SendInterceptors interceptors;
    private final Duration timeout;
    private final KeyPolicy keys;
    private final List<DefaultStreamMessageSpec> messages = new ArrayList<>();
    private boolean committed;

    DefaultAtomicBatch(
            NatsConnectionFactory connectionFactory,
            PayloadConverters converters,
            SendInterceptors interceptors,
            Duration timeout,
            KeyPolicy keys) {
        this.connectionFactory = connectionFactory;
        this.converters = converters;
        this.interceptors = interceptors;
        this.timeout = timeout;
        this.keys = keys;
    }

    @Override
    public AtomicBatch add(String subject, @Nullable Object payload) {
        return add(subject, message -> message.payload(payload));
    }

    @Override
    public AtomicBatch add(String subject, Consumer<StreamMessageSpec> message) {
        DefaultStreamMessageSpec spec = new DefaultStreamMessageSpec(this, converters, interceptors, subject, null);
        message.accept(spec);
        if (spec.pausesKey()) {
            throw new IllegalArgumentException("Message to '" + subject
                    + "' belongs to a batch, which fails as a whole and pauses no key; leave out onFailure");
        }
        messages.add(spec);
        return this;
    }

    @Override
    public int size() {
        return messages.size();
    }

    @Override
    public PublishAck commit() {
        if (committed || messages.isEmpty()) {
            throw new IllegalStateException(
                    committed ? "The batch is already committed" : "The batch has no messages: add one or more");
        }
        committed = true;
        List<OutboundMessage> all =
                messages.stream().map(DefaultStreamMessageSpec::message).toList();
        Producer producer = StreamSender.producerOf(connectionFactory);
        requireOnePartition(producer, all);
        return send(producer, all, NUID.nextGlobal());
    }

    private void requireOnePartition(Producer producer, List<OutboundMessage> all) {
        String first = partitionOf(producer, 0, all);
        for (int i = 1; i < all.size(); i++) {
            if (!Objects.equals(first, partitionOf(producer, i, all))) {
                throw new IllegalArgumentException(
                        "The batch was not sent: its messages to '"
                                + messages.get(0).subject() + "' and '"
                                + messages.get(i).subject()
                                + "' belong to different partitions, and a batch is atomic only within one; give all its messages the same key");
            }
        }
    }

    private @Nullable String partitionOf(Producer producer, int index, List<OutboundMessage> all) {
        PartitionedMessage addressed = producer.partitions()
                .address(messages.get(index).subject(), all.get(index).headers(), timeout);
        return addressed == null ? null : addressed.prefix();
    }

    private PublishAck send(Producer producer, List<OutboundMessage> all, String id) {
        int last = all.size() - 1;
        for (int i = 0; i < last; i++) {
            Headers headers = headers(all.get(i), id, i + 1);
            if (i == 0) {
                begin(producer, streamMessage(i, headers, all));
            } else {
                Requests.publish(
                        producer.connection(),
                        messages.get(i).subject(),
                        null,
                        headers,
                        all.get(i).body());
            }
        }
        Headers headers = headers(all.get(last), id, last + 1).put(NATS_BATCH_COMMIT_HDR, "1");
        StreamMessage commit = streamMessage(last, headers, all);
        return PublishFailures.ackOf(producer.publish(commit, keys), commit, producer);
    }

    private StreamMessage streamMessage(int index, Headers headers, List<OutboundMessage> all) {
        return new StreamMessage(
                messages.get(index).subject(), headers, all.get(index).body(), Timeouts.of(timeout));
    }

    private void begin(Producer producer, StreamMessage first) {
        PublishOutcome outcome = producer.publish(first, keys);
        if (!(outcome instanceof PublishOutcome.Staged)) {
            PublishFailures.ackOf(outcome, first, producer);
            throw new JetStreamException(
                    "Batch to '" + first.subject()
                            + "' was not begun: the server has stored its first message as one of"
                            + " its own, so it is older than 2.12 and does not support batches",
                    0,
                    null);
        }
    }

    private static Headers headers(OutboundMessage message, String id, int sequence) {
        Headers headers = message.headers() == null ? new Headers() : new Headers(message.headers());
        return headers.put(NATS_BATCH_ID_HDR, id).put(NATS_BATCH_SEQUENCE_HDR, Integer.toString(sequence));
    }

    @Override
    public PublishAck send(DefaultStreamMessageSpec message) {
        throw new IllegalStateException("Message to '" + message.subject() + "' belongs to a batch: commit the batch");
    }

    @Override
    public CompletableFuture<PublishAck> sendAsync(DefaultStreamMessageSpec message) {
        throw new IllegalStateException("Message to '" + message.subject() + "' belongs to a batch: commit the batch");
    }
}
