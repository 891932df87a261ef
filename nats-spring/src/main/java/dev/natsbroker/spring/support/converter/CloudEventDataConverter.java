package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;

/**
 * Gives the data of a CloudEvent to a receiver that declares the type of that data. A receiver still gets the whole JSON of a structured event if
 * it declares a map, a tree, or a class of its own for the event.
 */
final class CloudEventDataConverter implements PayloadConverter {
    private static final List<String> EVENT_MEMBERS = List.of(
            CloudEventParts.SPEC_VERSION, CloudEventParts.SOURCE, CloudEventJson.DATA, CloudEventJson.DATA_BASE64);

    private final JsonMapper mapper;
    private final PayloadConverters converters;
    private final Map<Class<?>, Set<String>> properties = new ConcurrentHashMap<>();

    /** @param converters read the data, and whatever turns out to be no event */
    CloudEventDataConverter(JsonMapper mapper, PayloadConverters converters) {
        this.mapper = mapper;
        this.converters = converters;
    }

    @Override
    public String contentType() {
        return MediaTypes.CLOUD_EVENT_JSON;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return false;
    }

    @Override
    public byte[] write(Object value) {
        throw new PayloadConversionException("Data alone is no CloudEvent; send an io.cloudevents.CloudEvent", null);
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return MediaTypes.isCloudEvent(contentType) && mayBeData(type);
    }

    /** In binary mode the payload is the data, and only a missing {@code Content-Type} has to be made up for. */
    @Override
    public boolean canReadPayload(Payload payload, Type type) {
        if (payload.contentType() != null) {
            return canRead(type, payload.contentType());
        }
        return (CloudEventHeaders.arePresent(payload.headers()) || CloudEventJson.mayBeIn(payload)) && mayBeData(type);
    }

    private static boolean mayBeData(Type type) {
        Class<?> raw = rawClassOf(type);
        return raw != Object.class
                && !Map.class.isAssignableFrom(raw)
                && !JsonNode.class.isAssignableFrom(raw)
                && !PayloadFormats.isCloudEvent(raw);
    }

    private static Class<?> rawClassOf(Type type) {
        return type instanceof Class<?> raw ? raw : ResolvableType.forType(type).toClass();
    }

    @Override
    public Object read(byte[] payload, Type type) {
        return fromPayload(new Payload(payload, null), type);
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        if (CloudEventHeaders.isBinary(payload)) {
            String contentType = CloudEventHeaders.dataContentTypeOf(payload);
            Object data =
                    converters.readIfSupported(new Payload(payload.bytes(), contentType, payload.headers()), type);
            return data == null ? converters.read(payload, type) : data;
        }
        CloudEventParts event = eventIn(payload);
        if (event == null || describesEvent(rawClassOf(type), event)) {
            return converters.read(payload, type);
        }
        String contentType = event.text(CloudEventParts.DATA_CONTENT_TYPE);
        return converters.read(new Payload(event.dataOrEmpty(), contentType, payload.headers()), type);
    }

    private static @Nullable CloudEventParts eventIn(Payload payload) {
        try {
            return CloudEventJson.read(Charsets.toUtf8(payload));
        } catch (PayloadConversionException noEvent) {
            return null;
        }
    }

    /** Whether the class has a property that is typical of an event and none that only this event's data has, or has only attributes. */
    private boolean describesEvent(Class<?> type, CloudEventParts event) {
        if (PayloadFormats.hasFormat(type)) {
            return false;
        }
        Set<String> names = properties.computeIfAbsent(type, this::propertiesOf);
        if (Collections.disjoint(names, EVENT_MEMBERS)) {
            return hasOnlyAttributes(names, event);
        }
        Set<String> onlyOfData = membersOf(event);
        onlyOfData.removeAll(event.attributes().keySet());
        onlyOfData.remove(CloudEventJson.DATA);
        return names.contains(CloudEventParts.SPEC_VERSION) || Collections.disjoint(names, onlyOfData);
    }

    /** The attributes fill such a class, and the data would not. */
    private boolean hasOnlyAttributes(Set<String> names, CloudEventParts event) {
        return !names.isEmpty()
                && event.attributes().keySet().containsAll(names)
                && !membersOf(event).containsAll(names);
    }

    /** Includes those of the subtypes among which Jackson chooses. */
    private Set<String> propertiesOf(Class<?> type) {
        DeserializationConfig config = mapper.deserializationConfig();
        ClassIntrospector classes = config.classIntrospectorInstance();
        Set<String> names = new HashSet<>();
        for (NamedType subtype : config.getSubtypeResolver()
                .collectAndResolveSubtypesByClass(
                        config, classes.introspectClassAnnotations(mapper.constructType(type)))) {
            JavaType each = mapper.constructType(subtype.getType());
            classes.introspectForDeserialization(each, classes.introspectClassAnnotations(each))
                    .findProperties()
                    .forEach(property -> names.add(property.getName()));
        }
        return names;
    }

    private Set<String> membersOf(CloudEventParts event) {
        try {
            byte[] data = Charsets.toUtf8(event.dataOrEmpty(), event.text(CloudEventParts.DATA_CONTENT_TYPE));
            return new HashSet<>(mapper.readTree(data).propertyNames());
        } catch (JacksonException | PayloadConversionException notJson) {
            return new HashSet<>();
        }
    }
}
