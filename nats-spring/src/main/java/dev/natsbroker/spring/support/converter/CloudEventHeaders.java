package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The headers of CloudEvents, as their protocol binding for NATS defines them. Needs no CloudEvents library.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CloudEventHeaders {
    /** Structured mode needs Jackson. */
    static final boolean HAS_JSON =
            ClassUtils.isPresent(PayloadFormats.JACKSON, CloudEventHeaders.class.getClassLoader());

    private static final String PREFIX = "ce-";
    private static final String SPEC_VERSION = PREFIX + CloudEventParts.SPEC_VERSION;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private CloudEventHeaders() {}

    /**
     * The attribute {@code type} of the CloudEvent in a message, in either mode. Null if the message is no CloudEvent or a malformed one, and in
     * structured mode without Jackson.
     */
    public static @Nullable String typeOf(Message message) {
        Payload payload = Payload.of(message);
        try {
            if (isBinary(payload)) {
                return attribute(payload, CloudEventParts.TYPE);
            }
            return HAS_JSON && CloudEventJson.mayBeIn(payload)
                    ? CloudEventJson.read(Charsets.toUtf8(payload)).text(CloudEventParts.TYPE)
                    : null;
        } catch (PayloadConversionException malformed) {
            return null;
        }
    }

    /** Whether the headers of a message say that it is a CloudEvent, in either mode. */
    public static boolean declareEvent(@Nullable Headers headers) {
        return arePresent(headers) || MediaTypes.isCloudEvent(MediaTypes.in(headers));
    }

    /** Whether these headers have the attributes of a CloudEvent. */
    public static boolean arePresent(@Nullable Headers headers) {
        return headers != null && headers.containsKeyIgnoreCase(SPEC_VERSION);
    }

    /** Whether the header with this name is an attribute of a CloudEvent. */
    public static boolean isAttribute(String header) {
        return header.regionMatches(true, 0, PREFIX, 0, PREFIX.length());
    }

    static boolean isBinary(Payload payload) {
        return arePresent(payload.headers()) && !MediaTypes.isCloudEvent(MediaTypes.in(payload.headers()));
    }

    /** Senders that follow the binding for HTTP have it in {@code Content-Type}. */
    static @Nullable String dataContentTypeOf(Payload payload) {
        String attribute = attribute(payload, CloudEventParts.DATA_CONTENT_TYPE);
        return attribute == null ? MediaTypes.in(payload.headers()) : attribute;
    }

    private static @Nullable String attribute(Payload payload, String name) {
        List<String> values =
                payload.headers() == null ? null : payload.headers().getIgnoreCase(PREFIX + name);
        return values == null || values.isEmpty() ? null : decode(values.get(0));
    }

    /** Reads an event in binary mode. */
    static CloudEventParts read(Payload payload) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        if (payload.headers() != null) {
            payload.headers().forEach((name, values) -> {
                if (isAttribute(name) && !values.isEmpty()) {
                    attributes.put(name.substring(PREFIX.length()).toLowerCase(Locale.ROOT), decode(values.get(0)));
                }
            });
        }
        String contentType = dataContentTypeOf(payload);
        if (contentType != null) {
            attributes.put(CloudEventParts.DATA_CONTENT_TYPE, contentType);
        }
        return new CloudEventParts(attributes, payload.bytes().length == 0 ? null : payload.bytes());
    }

    /** The headers of an event in binary mode. */
    static Headers of(CloudEventParts event) {
        Headers headers = new Headers();
        event.attributes().forEach((name, value) -> headers.put(PREFIX + name, encode(value.toString())));
        return headers;
    }

    /** Percent-encodes the value of an attribute: spaces, double quotes, percent signs, and all that is not printable ASCII. */
    public static String encode(String value) {
        StringBuilder encoded = new StringBuilder(value.length());
        for (byte unit : value.getBytes(StandardCharsets.UTF_8)) {
            if (unit > ' ' && unit <= '~' && unit != '"' && unit != '%') {
                encoded.append((char) unit);
            } else {
                HEX.toHexDigits(encoded.append('%'), unit);
            }
        }
        return encoded.toString();
    }

    /**
     * Decodes the value of a header, which may be quoted. A percent sign without two hexadecimal digits stands for itself.
     *
     * @throws PayloadConversionException if the result is not UTF-8
     */
    public static String decode(String header) {
        String value = unquote(header);
        if (value.indexOf('%') < 0) {
            return value;
        }
        ByteArrayOutputStream decoded = new ByteArrayOutputStream(value.length());
        int position = 0;
        while (position < value.length()) {
            boolean isEscape = isEscapeAt(value, position);
            decoded.write(
                    isEscape ? HexFormat.fromHexDigits(value, position + 1, position + 3) : value.charAt(position));
            position += isEscape ? 3 : 1;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(decoded.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new PayloadConversionException(
                    "Attribute '" + header + "' of a CloudEvent is not percent-encoded UTF-8", e);
        }
    }

    private static boolean isEscapeAt(String value, int position) {
        return value.charAt(position) == '%'
                && position + 2 < value.length()
                && HexFormat.isHexDigit(value.charAt(position + 1))
                && HexFormat.isHexDigit(value.charAt(position + 2));
    }

    private static String unquote(String value) {
        boolean isQuoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
        return isQuoted ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1") : value;
    }
}
