package dev.natsbroker.spring.support.converter;

import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Locale;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes media types without parsing them, which would be too slow for each message.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class MediaTypes {
    static final String HEADER = "Content-Type";
    static final String JSON = "application/json";
    static final String PROTOBUF = "application/x-protobuf";
    static final String AVRO = "application/avro";
    static final String CLOUD_EVENT_JSON = "application/cloudevents+json";

    private static final String CLOUD_EVENT = "application/cloudevents";

    private MediaTypes() {}

    /** The content type in these headers, however its name is capitalized; null if there is none. */
    public static @Nullable String in(@Nullable Headers headers) {
        List<String> values =
                headers == null || !headers.containsKeyIgnoreCase(HEADER) ? null : headers.getIgnoreCase(HEADER);
        return values == null || values.isEmpty() ? null : values.get(0);
    }

    /** Whether a content type is JSON, or is based on it. */
    public static boolean isJson(String contentType) {
        String mediaType = withoutParameters(contentType);
        return mediaType.equalsIgnoreCase(JSON) || mediaType.endsWith("+json");
    }

    /** Whether a payload is declared as JSON or, without a content type, begins like a JSON object. */
    public static boolean isJson(Payload payload) {
        String contentType = payload.contentType();
        if (contentType == null) {
            return payload.bytes().length > 0 && payload.bytes()[0] == '{';
        }
        return mayBeJson(contentType);
    }

    /** Includes text: an application may send ready-made JSON as a {@code String}. */
    static boolean mayBeJson(String contentType) {
        return contentType.equals(JSON)
                || isJson(contentType)
                || withoutParameters(contentType).equalsIgnoreCase(TextConverter.TEXT);
    }

    /** Whether a content type is one that senders give to Protobuf, such as {@code x-protobuf}, {@code vnd.google.protobuf} or {@code proto}. */
    public static boolean isProtobuf(String contentType) {
        String mediaType = withoutParameters(contentType).toLowerCase(Locale.ROOT);
        return mediaType.contains("proto") || mediaType.equals("application/octet-stream");
    }

    /** Whether a content type is that of a CloudEvent in structured mode. */
    public static boolean isCloudEvent(@Nullable String contentType) {
        return contentType != null && contentType.regionMatches(true, 0, CLOUD_EVENT, 0, CLOUD_EVENT.length());
    }

    /** Whether a content type would announce JSON or text for a payload that is Protobuf or Avro. */
    public static boolean contradicts(String contentType, Payload payload) {
        return (PROTOBUF.equals(payload.contentType()) || AVRO.equals(payload.contentType()))
                && (isJson(contentType) || contentType.startsWith("text/"));
    }

    static String withoutParameters(String contentType) {
        int parameters = contentType.indexOf(';');
        return (parameters < 0 ? contentType : contentType.substring(0, parameters)).trim();
    }
}
