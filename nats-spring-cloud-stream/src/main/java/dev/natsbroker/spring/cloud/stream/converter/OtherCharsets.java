package dev.natsbroker.spring.cloud.stream.converter;

import dev.natsbroker.spring.support.converter.Charsets;
import dev.natsbroker.spring.support.converter.MediaTypes;
import dev.natsbroker.spring.support.converter.Payload;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;

/** Finds text and JSON whose content type names a charset other than UTF-8. The converters of Spring Cloud Function ignore it. */
final class OtherCharsets {
    private OtherCharsets() {}

    /** Null unless the message has such a payload for the type. */
    static @Nullable Payload payloadOf(Message<?> message, Class<?> type) {
        io.nats.client.Message original = ReceivedPayloads.originalOf(message);
        String own = original == null ? null : MediaTypes.in(original.getHeaders());
        String contentType = own == null ? contentTypeIn(message.getHeaders()) : own;
        return message.getPayload() instanceof byte[] bytes && !MediaTypes.isCloudEvent(own) && apply(contentType, type)
                ? new Payload(bytes, contentType)
                : null;
    }

    /** Null unless the value is to be written as such a payload. */
    static @Nullable String contentTypeFor(Object value, MessageHeaders headers) {
        String contentType = contentTypeIn(headers);
        return apply(contentType, value.getClass()) ? contentType : null;
    }

    private static @Nullable String contentTypeIn(MessageHeaders headers) {
        return Objects.toString(headers.get(MessageHeaders.CONTENT_TYPE), null);
    }

    private static boolean apply(@Nullable String contentType, Class<?> type) {
        return contentType != null
                && Charsets.namesOther(contentType)
                && (type == String.class || (MediaTypes.isJson(contentType) && !type.isAssignableFrom(byte[].class)));
    }
}
