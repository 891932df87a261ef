package dev.natsbroker.spring.support.converter;

import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.ClassUtils;
import org.springframework.util.MimeType;

/**
 * Calls a Spring converter so that a sender cannot name a class to it: it gets the media type without parameters other than the charset, only
 * the headers that were asked for, and never Java's serialization.
 */
record GuardedMessageConverter(MessageConverter converter) {
    private static final Set<String> LOCAL_HEADERS =
            Set.of(MessageHeaders.ID, MessageHeaders.TIMESTAMP, MessageHeaders.CONTENT_TYPE);

    /** Returns null if it is malformed. */
    static @Nullable MimeType mediaTypeOf(String contentType) {
        try {
            MimeType parsed = MimeType.valueOf(contentType);
            MimeType bare = new MimeType(parsed.getType(), parsed.getSubtype());
            Charset charset = parsed.getCharset();
            return charset == null ? bare : new MimeType(bare, charset);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** The media types that the converter declares; empty if it does not tell. */
    List<MimeType> mediaTypes() {
        return converter instanceof AbstractMessageConverter declaring ? declaring.getSupportedMimeTypes() : List.of();
    }

    /** Returns null if the converter does not support the value. */
    @Nullable
    Payload write(Object value, @Nullable MimeType mediaType) {
        try {
            Message<?> message = converter.toMessage(value, new MessageHeaders(headersWith(mediaType)));
            return message == null ? null : payloadOf(message);
        } catch (RuntimeException e) {
            throw failure("write a value of type " + value.getClass().getName(), e);
        }
    }

    private static Payload payloadOf(Message<?> message) {
        String contentType = Objects.toString(message.getHeaders().get(MessageHeaders.CONTENT_TYPE), null);
        Headers headers = new Headers();
        message.getHeaders().forEach((name, value) -> {
            List<String> texts =
                    value == null || LOCAL_HEADERS.contains(name) ? List.of() : HeaderTexts.of(name, value);
            if (!texts.isEmpty()) {
                headers.put(name, texts);
            }
        });
        byte[] bytes = bytesOf(message.getPayload(), contentType);
        return new Payload(notSerialized(bytes), contentType, headers.isEmpty() ? null : headers);
    }

    private static byte[] bytesOf(Object payload, @Nullable String contentType) {
        if (payload instanceof byte[] bytes) {
            return bytes;
        }
        if (payload instanceof String text) {
            Charset charset =
                    contentType == null ? null : MimeType.valueOf(contentType).getCharset();
            return text.getBytes(charset == null ? StandardCharsets.UTF_8 : charset);
        }
        throw new IllegalArgumentException(
                "it returns a " + payload.getClass().getName() + ", but a payload is bytes or a string");
    }

    /** Returns null if the converter does not support the type. */
    @Nullable
    Object read(Payload payload, @Nullable MimeType mediaType, Set<String> headerNames, Type type) {
        Map<String, Object> headers = headersWith(mediaType);
        for (String name : headerNames) {
            String value = payload.headers() == null ? null : payload.headers().getFirst(name);
            if (value != null) {
                headers.putIfAbsent(name, value);
            }
        }
        Class<?> raw = ResolvableType.forType(type).toClass();
        try {
            Message<byte[]> message = new GenericMessage<>(notSerialized(payload.bytes()), headers);
            Object value = converter instanceof SmartMessageConverter smart
                    ? smart.fromMessage(message, raw, type instanceof Class<?> ? null : type)
                    : converter.fromMessage(message, raw);
            return value != null && ClassUtils.isAssignableValue(raw, value) ? value : null;
        } catch (RuntimeException e) {
            throw failure("read " + type.getTypeName(), e);
        }
    }

    private static Map<String, Object> headersWith(@Nullable MimeType mediaType) {
        Map<String, Object> headers = new HashMap<>();
        if (mediaType != null) {
            headers.put(MessageHeaders.CONTENT_TYPE, mediaType);
        }
        return headers;
    }

    private static byte[] notSerialized(byte[] payload) {
        if (payload.length >= 2 && payload[0] == (byte) 0xAC && payload[1] == (byte) 0xED) {
            throw new IllegalArgumentException(
                    "the payload is a serialized Java object, which could load any class; use another format");
        }
        return payload;
    }

    private PayloadConversionException failure(String action, RuntimeException cause) {
        return new PayloadConversionException(
                converter.getClass().getName() + " cannot " + action + ": " + cause.getMessage(), cause);
    }
}
