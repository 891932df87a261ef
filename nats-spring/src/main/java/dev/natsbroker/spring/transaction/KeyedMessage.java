package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import org.jspecify.annotations.Nullable;

/** A converted and checked message with an id, and the key that orders it. */
record KeyedMessage(String key, Message message) {

    /** Ordered by the key in its headers, or else by its subject. */
    static KeyedMessage of(
            String subject, @Nullable Object value, @Nullable Headers headers, PayloadConverters converters) {
        OutboundMessage message = OutboundMessage.to(subject, value, headers, converters);
        String key = MessageKeys.in(message.headers());
        return new KeyedMessage(
                key == null ? subject : key, DeferredMessages.of(subject, message.headers(), message.body()));
    }

    /** Ordered by {@code key}, which replaces one in the headers unless it is null. */
    static KeyedMessage withKey(
            @Nullable String key,
            String subject,
            @Nullable Object value,
            @Nullable Headers headers,
            PayloadConverters converters) {
        if (key == null) {
            return of(subject, value, headers, converters);
        }
        OutboundMessage message = OutboundMessage.to(subject, value, headers, converters);
        Headers keyed = new Headers(message.headers()).put(MessageKeys.WIRE_HEADER, MessageKeys.encodeOrHash(key));
        return new KeyedMessage(key, DeferredMessages.of(subject, keyed, message.body()));
    }
}
