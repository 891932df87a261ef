package dev.natsbroker.spring.support.converter;

import io.cloudevents.CloudEvent;
import io.cloudevents.CloudEventData;
import io.cloudevents.SpecVersion;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@link CloudEvent} of the CloudEvents SDK as the protocol binding for NATS defines it. It reads both modes. Where there are no
 * headers, as in a bucket, it writes structured mode. An event's {@code source} and {@code id} are the {@linkplain Payload#id id} of its payload.
 *
 * @since 0.4.0
 */
public final class CloudEventConverter implements PayloadConverter {
    private final CloudEventMode mode;

    /** Creates a converter that writes messages in this mode. */
    public CloudEventConverter(CloudEventMode mode) {
        this.mode = mode;
    }

    /** In binary mode a message has the content type of its data. */
    @Override
    public @Nullable String contentType() {
        return mode == CloudEventMode.STRUCTURED ? MediaTypes.CLOUD_EVENT_JSON : null;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return CloudEvent.class.isAssignableFrom(type);
    }

    @Override
    public byte[] write(Object value) {
        requireJson();
        return CloudEventJson.write(partsOf((CloudEvent) value));
    }

    @Override
    public Payload toPayload(Object value) {
        CloudEvent event = (CloudEvent) value;
        String id =
                CloudEventHeaders.encode(event.getSource().toString()) + " " + CloudEventHeaders.encode(event.getId());
        if (mode == CloudEventMode.STRUCTURED) {
            return new Payload(write(event), MediaTypes.CLOUD_EVENT_JSON, new Headers(), id);
        }
        CloudEventParts parts = partsOf(event);
        // As Content-Type, that of a nested event would announce structured mode.
        String contentType = MediaTypes.isCloudEvent(event.getDataContentType()) ? null : event.getDataContentType();
        return new Payload(parts.dataOrEmpty(), contentType, CloudEventHeaders.of(parts), id);
    }

    private static CloudEventParts partsOf(CloudEvent event) {
        Map<String, Object> attributes = new LinkedHashMap<>();
        event.getAttributeNames().stream().sorted().forEach(name -> put(name, event.getAttribute(name), attributes));
        event.getExtensionNames().stream().sorted().forEach(name -> put(name, event.getExtension(name), attributes));
        CloudEventData data = event.getData();
        try {
            return new CloudEventParts(attributes, data == null ? null : data.toBytes());
        } catch (RuntimeException e) {
            throw new PayloadConversionException(
                    "The data of CloudEvent '" + event.getId() + "' cannot be written: " + e.getMessage(), e);
        }
    }

    private static void put(String name, @Nullable Object value, Map<String, Object> attributes) {
        if (value instanceof Integer || value instanceof Boolean) {
            attributes.put(name, value);
        } else if (value instanceof OffsetDateTime time) {
            attributes.put(name, DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time));
        } else if (value instanceof byte[] bytes) {
            attributes.put(name, Base64.getEncoder().encodeToString(bytes));
        } else if (value != null) {
            attributes.put(name, value.toString());
        }
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return type == CloudEvent.class;
    }

    @Override
    public Object read(byte[] payload, Type type) {
        requireJson();
        return eventOf(CloudEventJson.read(payload));
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        return CloudEventHeaders.isBinary(payload)
                ? eventOf(CloudEventHeaders.read(payload))
                : read(Charsets.toUtf8(payload), type);
    }

    private static CloudEvent eventOf(CloudEventParts parts) {
        try {
            SpecVersion version = SpecVersion.parse(String.valueOf(parts.text(CloudEventParts.SPEC_VERSION)));
            CloudEventBuilder event = CloudEventBuilder.fromSpecVersion(version);
            parts.attributes().forEach((name, value) -> set(name, value, event));
            return parts.data() == null
                    ? event.build()
                    : event.withData(parts.data()).build();
        } catch (RuntimeException e) {
            throw new PayloadConversionException("Message is no valid CloudEvent: " + e.getMessage(), e);
        }
    }

    private static void set(String name, Object value, CloudEventBuilder event) {
        if (value instanceof Integer number) {
            event.withContextAttribute(name, number);
        } else if (value instanceof Boolean flag) {
            event.withContextAttribute(name, flag);
        } else if (!name.equals(CloudEventParts.SPEC_VERSION)) {
            event.withContextAttribute(name, value.toString());
        }
    }

    private static void requireJson() {
        if (!CloudEventHeaders.HAS_JSON) {
            throw new PayloadConversionException(
                    "A CloudEvent in structured mode needs Jackson; add tools.jackson.core:jackson-databind", null);
        }
    }
}
