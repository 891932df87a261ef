package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.cloud.stream.converter.ReceivedPayloads;
import dev.natsbroker.spring.cloud.stream.converter.UnpackedData;
import dev.natsbroker.spring.cloud.stream.headers.HeaderMapper;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.call.JetStreamInboundMessage;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.support.converter.Charsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.HeaderMode;
import org.springframework.cloud.stream.function.StandardBatchUtils.BatchMessageBuilder;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;

/** Converts NATS messages to channel messages. Thread-safe. */
final class InboundMessages {
    private final HeaderMapper headers = new HeaderMapper();
    private final boolean mapsHeaders;
    private final boolean manual;

    /** If {@code manual} is true, the application acknowledges, so messages carry the means to do so. */
    InboundMessages(@Nullable HeaderMode mode, boolean manual) {
        this.mapsHeaders = mode != HeaderMode.none;
        this.manual = manual;
    }

    /** Converts a JetStream message. */
    Message<byte[]> of(io.nats.client.Message message, Ack ack) {
        return of(new JetStreamInboundMessage(message, null, ack), manual ? acknowledgement(ack) : Map.of());
    }

    /** Converts a core NATS message. */
    Message<byte[]> of(ListenerMessage message) {
        return of(message, Map.of());
    }

    /** Converts a message and adds further headers. */
    Message<byte[]> of(ListenerMessage message, Map<String, Object> more) {
        io.nats.client.Message received = Objects.requireNonNull(message.getNativeMessage());
        return MessageBuilder.withPayload(received.getData())
                .copyHeaders(mapped(message.getHeaders()))
                .copyHeaders(UnpackedData.headersFor(received))
                .copyHeaders(more)
                .build();
    }

    /** Combines JetStream messages into one batch message, with the headers of each. Payloads are read with the first message's content type. */
    Message<List<Object>> ofBatch(List<io.nats.client.Message> messages, Ack ack, Map<String, Object> more) {
        BatchMessageBuilder batch = new BatchMessageBuilder();
        Map<String, Object> root = new HashMap<>(manual ? acknowledgement(ack) : Map.of());
        ReceivedPayloads payloads = new ReceivedPayloads();
        root.put(ReceivedPayloads.HEADER, payloads);
        for (io.nats.client.Message message : messages) {
            Map<String, Object> own = mapped(new JetStreamInboundMessage(message, null, ack).getHeaders());
            batch.addMessage(payloads.add(message), own);
            if (own.containsKey(MessageHeaders.CONTENT_TYPE)) {
                root.putIfAbsent(MessageHeaders.CONTENT_TYPE, withoutCharset(own.get(MessageHeaders.CONTENT_TYPE)));
            }
        }
        root.putAll(more);
        root.forEach(batch::addRootHeader);
        return batch.build();
    }

    /** A charset applies to its own message only. */
    private static Object withoutCharset(Object contentType) {
        return contentType instanceof String text && Charsets.namesOther(text)
                ? text.substring(0, text.indexOf(';'))
                : contentType;
    }

    private static Map<String, Object> acknowledgement(Ack ack) {
        return Map.of(
                NatsHeaders.ACK,
                ack,
                IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK,
                new AckCallback(ack, false));
    }

    private Map<String, Object> mapped(MessageHeaders received) {
        if (mapsHeaders) {
            return headers.toSpring(received);
        }
        Map<String, Object> local = new HashMap<>();
        received.forEach((name, value) -> {
            if (name.startsWith("nats_")) {
                local.put(name, value);
            }
        });
        return local;
    }
}
