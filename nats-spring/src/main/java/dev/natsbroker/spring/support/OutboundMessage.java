package dev.natsbroker.spring.support;

import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.DeclaredValue;
import dev.natsbroker.spring.support.converter.HeaderTexts;
import dev.natsbroker.spring.support.converter.MediaTypes;
import dev.natsbroker.spring.support.converter.Payload;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.List;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;

/**
 * Payload and headers of an outbound message.
 *
 * <p>A value becomes the payload. A Spring {@link Message} supplies both: its payload, and those of its headers that can be
 * {@linkplain HeaderTexts written as text}. Headers that begin with {@code nats_}, and Spring's {@code id} and {@code timestamp}, are local metadata
 * and are not sent. Nor are the instructions for the server that were {@linkplain CopiedHeaders copied} from a received message.
 *
 * @param body the payload; not copied
 * @param headers the headers, null for none; may be read-only
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record OutboundMessage(byte[] body, @Nullable Headers headers) {
    private static final String CONTENT_TYPE = "Content-Type";

    /**
     * Creates the message for a value or a Spring message.
     *
     * @param headers additional headers, which override those of a Spring message; null for none; not modified
     */
    public static OutboundMessage of(@Nullable Object value, @Nullable Headers headers, PayloadConverters converters) {
        return create(null, value, given(value, headers), converters);
    }

    /** Like {@link #of}, and a value that has an {@linkplain Payload#id id} gets a message id for this subject unless it has one. */
    public static OutboundMessage to(
            String subject, @Nullable Object value, @Nullable Headers headers, PayloadConverters converters) {
        return create(subject, value, given(value, headers), converters);
    }

    /** Like {@link #to}, with headers that replace the {@linkplain #given given} ones. They may be modified. */
    public static OutboundMessage intercepted(
            String subject, @Nullable Object value, Headers headers, PayloadConverters converters) {
        return create(subject, value, headers.isEmpty() ? null : headers, converters);
    }

    /** The headers that the caller has set, those of a Spring message included; null for none. Does not convert the value. */
    public static @Nullable Headers given(@Nullable Object value, @Nullable Headers headers) {
        Headers own = headers == null ? null : CopiedHeaders.toSend(headers);
        return value instanceof Message<?> message ? merge(message.getHeaders(), own) : own;
    }

    private static OutboundMessage create(
            @Nullable String subject, @Nullable Object value, @Nullable Headers given, PayloadConverters converters) {
        String givenType = MediaTypes.in(given);
        Object content = value instanceof Message<?> message ? message.getPayload() : value;
        Payload payload = converters.write(content, givenType);
        if (given != null && value instanceof Message<?> message) {
            PayloadClasses.removeIfOutdated(message.getHeaders(), payload, given);
        }
        if (payload.contentType() == null && payload.headers() == null && payload.id() == null) {
            return new OutboundMessage(payload.bytes(), given);
        }
        if (subject != null && given == null && content != null && payload.headers() == null && payload.id() == null) {
            return new OutboundMessage(
                    payload.bytes(), UsualHeaders.of(DeclaredValue.plain(content), payload, converters.namesClasses()));
        }
        Headers all = new Headers();
        if (given != null) {
            given.forEach(all::put);
        }
        describe(payload, givenType, all);
        PayloadClasses.describe(
                content == null ? null : DeclaredValue.plain(content), payload, all, converters.namesClasses());
        if (subject != null && payload.id() != null) {
            putMessageId(all, payload.id(), subject);
        }
        return new OutboundMessage(payload.bytes(), all.isEmpty() ? null : all);
    }

    private static @Nullable Headers merge(MessageHeaders ofMessage, @Nullable Headers additional) {
        Headers all = new Headers();
        copy(ofMessage, all);
        if (additional != null) {
            CopiedHeaders.putAll(additional, all);
        }
        return all.isEmpty() ? null : all;
    }

    /** The given headers are often copied from a received message, and then describe another payload. */
    private static void describe(Payload payload, @Nullable String givenType, Headers headers) {
        Headers written = payload.headers();
        boolean keepsType = givenType != null && written == null && !MediaTypes.contradicts(givenType, payload);
        if (givenType != null && !keepsType) {
            removeIf(headers, CONTENT_TYPE::equalsIgnoreCase);
        }
        if (written != null) {
            if (CloudEventHeaders.arePresent(written) || MediaTypes.isCloudEvent(payload.contentType())) {
                removeIf(headers, CloudEventHeaders::isAttribute);
            }
            written.forEach(headers::put);
        }
        if (!keepsType && payload.contentType() != null) {
            headers.put(CONTENT_TYPE, payload.contentType());
        }
    }

    private static void removeIf(Headers headers, Predicate<String> name) {
        headers.remove(headers.keySet().stream().filter(name).toList());
    }

    /**
     * Sets the message id of a value that has an {@linkplain Payload#id id}, unless there is one. A stream compares the ids of all its subjects,
     * so without the subject it would drop a value that is forwarded from one of them to another.
     */
    public static void putMessageId(Headers to, String valueId, String subject) {
        if (!to.containsKey(NatsJetStreamConstants.MSG_ID_HDR)) {
            String id = valueId + " " + CloudEventHeaders.encode(subject);
            putHeader(to, NatsJetStreamConstants.MSG_ID_HDR, List.of(id));
        }
    }

    private static void copy(MessageHeaders from, Headers to) {
        CopiedHeaders.forEachToSend(from, (name, value) -> {
            if (name.equals(MessageHeaders.CONTENT_TYPE)) {
                putHeader(to, CONTENT_TYPE, List.of(value.toString()));
            } else if (!isLocal(name)) {
                put(to, name, value);
            }
        });
    }

    private static boolean isLocal(String name) {
        return name.equals(MessageHeaders.ID)
                || name.equals(MessageHeaders.TIMESTAMP)
                || name.equals(MessageHeaders.REPLY_CHANNEL)
                || name.equals(MessageHeaders.ERROR_CHANNEL);
    }

    private static void put(Headers to, String name, Object value) {
        List<String> texts = HeaderTexts.of(name, value);
        if (!texts.isEmpty()) {
            putHeader(to, name, texts);
        }
    }

    /**
     * Sets a header. The value of {@link MessageKeys#TEXT_HEADER} is encoded, and becomes the key.
     *
     * @throws IllegalArgumentException if the header is not valid in NATS (ADR-4)
     */
    public static void putHeader(Headers to, String name, List<String> values) {
        if (name.equals(MessageKeys.TEXT_HEADER) && !values.isEmpty()) {
            to.put(MessageKeys.WIRE_HEADER, MessageKeys.encode(values.get(0)));
            return;
        }
        try {
            to.put(name, values);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Header '" + name + "' cannot be sent with " + values + ": a name is printable ASCII without colon"
                            + " and space, a value is ASCII without line breaks; encode it, or put it into the payload",
                    e);
        }
    }

    /**
     * Checks the message size against the server's maximum payload.
     *
     * @throws PayloadTooLargeException if it is too large; sending it would close the connection
     */
    public static void requireFits(Connection connection, String subject, @Nullable Headers headers, byte[] body) {
        long limit = connection.getMaxPayload();
        long size = body.length + (headers == null || headers.isEmpty() ? 0L : headers.serializedLength());
        if (limit > 0 && size > limit) {
            throw new PayloadTooLargeException("Message to '" + subject + "' with its headers", size, limit);
        }
    }
}
