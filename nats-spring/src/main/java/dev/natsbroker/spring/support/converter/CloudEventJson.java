package dev.natsbroker.spring.support.converter;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The JSON event format of CloudEvents. Data that is JSON is copied as it stands, so that no number is rounded. */
final class CloudEventJson {
    static final String DATA = "data";
    static final String DATA_BASE64 = "data_base64";

    private static final byte[] SPEC_VERSION = "\"specversion\"".getBytes(StandardCharsets.US_ASCII);
    private static final JsonFactory JSON = new JsonFactory();

    private CloudEventJson() {}

    /** A cheap test. Many senders set no content type, as the binding had none before NATS had headers. */
    static boolean mayBeIn(Payload payload) {
        String contentType = payload.contentType();
        return contentType == null ? mentionsSpecVersion(payload.bytes()) : MediaTypes.isCloudEvent(contentType);
    }

    private static boolean mentionsSpecVersion(byte[] bytes) {
        for (int i = 0; i <= bytes.length - SPEC_VERSION.length; i++) {
            if (bytes[i] == '"'
                    && bytes[i + 1] == 's'
                    && Arrays.equals(bytes, i, i + SPEC_VERSION.length, SPEC_VERSION, 0, SPEC_VERSION.length)) {
                return true;
            }
        }
        return false;
    }

    /** @throws PayloadConversionException if it is no JSON object with a {@code specversion} */
    static CloudEventParts read(byte[] json) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw malformed("it is no JSON object", null);
            }
            CloudEventParts event = readMembers(parser, json);
            if (event.text(CloudEventParts.SPEC_VERSION) == null) {
                throw malformed("it has no member specversion", null);
            }
            return event;
        } catch (JacksonException e) {
            throw malformed(e.getOriginalMessage(), e);
        }
    }

    private static CloudEventParts readMembers(JsonParser parser, byte[] json) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        byte[] data = null;
        String text = null;
        boolean isText = false;
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            JsonToken token = parser.nextToken();
            if (token == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case DATA -> {
                    text = token == JsonToken.VALUE_STRING ? parser.getString() : null;
                    data = rawValue(parser, json);
                    isText = true;
                }
                case DATA_BASE64 -> data = parser.getBinaryValue();
                default -> attributes.put(name, attribute(parser, json));
            }
        }
        if (text != null && !isJson(attributes)) {
            data = text.getBytes(StandardCharsets.UTF_8);
        }
        if (isText && data != null) {
            Object contentType = attributes.get(CloudEventParts.DATA_CONTENT_TYPE);
            data = Charsets.fromUtf8(data, contentType == null ? null : contentType.toString());
        }
        return new CloudEventParts(attributes, data);
    }

    private static Object attribute(JsonParser parser, byte[] json) {
        JsonToken token = parser.currentToken();
        if (token.isBoolean()) {
            return parser.getBooleanValue();
        }
        if (token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() == JsonParser.NumberType.INT) {
            return parser.getIntValue();
        }
        return token.isScalarValue() ? parser.getString() : new String(rawValue(parser, json), StandardCharsets.UTF_8);
    }

    private static byte[] rawValue(JsonParser parser, byte[] json) {
        int start = (int) parser.currentTokenLocation().getByteOffset();
        if (start < 0) {
            throw malformed("it is not UTF-8", null);
        }
        parser.skipChildren();
        parser.finishToken();
        return Arrays.copyOfRange(json, start, (int) parser.currentLocation().getByteOffset());
    }

    private static boolean isJson(Map<String, Object> attributes) {
        Object contentType = attributes.get(CloudEventParts.DATA_CONTENT_TYPE);
        return contentType == null
                || MediaTypes.isJson(contentType.toString())
                || MediaTypes.withoutParameters(contentType.toString()).endsWith("/json");
    }

    private static PayloadConversionException malformed(String reason, @Nullable Throwable cause) {
        return new PayloadConversionException(
                "Message is no CloudEvent: it has no header ce-specversion, or is declared as structured, and its"
                        + " payload is no event in JSON: " + reason,
                cause);
    }

    static byte[] write(CloudEventParts event) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            event.attributes().forEach((name, value) -> writeAttribute(name, value, json));
            if (event.data() != null) {
                boolean isUtf8 = !Charsets.namesOther(event.text(CloudEventParts.DATA_CONTENT_TYPE));
                writeData(event.data(), isUtf8 && isJson(event.attributes()), json);
            }
            json.writeEndObject();
        }
        return bytes.toByteArray();
    }

    private static void writeAttribute(String name, Object value, JsonGenerator json) {
        if (name.equals(DATA)) {
            throw new PayloadConversionException(
                    "A CloudEvent with an extension 'data' cannot be written as JSON; rename the extension", null);
        }
        if (value instanceof Integer number) {
            json.writeNumberProperty(name, number);
        } else if (value instanceof Boolean flag) {
            json.writeBooleanProperty(name, flag);
        } else {
            json.writeStringProperty(name, value.toString());
        }
    }

    private static void writeData(byte[] data, boolean isDeclaredJson, JsonGenerator json) {
        String value = isDeclaredJson ? asJsonValue(data) : null;
        if (value == null) {
            json.writeStringProperty(DATA_BASE64, Base64.getEncoder().encodeToString(data));
        } else {
            json.writeName(DATA).writeRawValue(value);
        }
    }

    /** Null unless it is exactly one value: anything else could add attributes to the event. JSON's null would be read as no data. */
    private static @Nullable String asJsonValue(byte[] data) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
            try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
                JsonToken first = parser.nextToken();
                parser.skipChildren();
                return first != null && first != JsonToken.VALUE_NULL && parser.nextToken() == null ? text : null;
            }
        } catch (CharacterCodingException | JacksonException notJson) {
            return null;
        }
    }
}
