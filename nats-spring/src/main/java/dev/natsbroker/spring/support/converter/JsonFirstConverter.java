package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Writes those Protobuf messages, Avro records and CloudEvents as JSON that the application has taught its mapper, with a module or a mix-in.
 * That shows that it means to send them as JSON, which its receivers then expect.
 */
final class JsonFirstConverter implements PayloadConverter {
    private final JsonMapper mapper;
    private final JacksonConverter json;
    private final Map<Class<?>, Boolean> taught = new ConcurrentHashMap<>();

    JsonFirstConverter(JsonMapper mapper) {
        this.mapper = mapper;
        this.json = new JacksonConverter(mapper);
    }

    @Override
    public String contentType() {
        return json.contentType();
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return PayloadFormats.hasFormat(type) && taught.computeIfAbsent(type, this::isTaught);
    }

    /** Has a copy of the mapper make the serializer for the type. */
    private boolean isTaught(Class<?> type) {
        try {
            mapper.rebuild()
                    .addModule(new SimpleModule(Internals.class.getName()).setSerializerModifier(new Internals(type)))
                    .build()
                    .acceptJsonFormatVisitor(type, new JsonFormatVisitorWrapper.Base());
            return true;
        } catch (RuntimeException notTaught) {
            return false;
        }
    }

    @Override
    public byte[] write(Object value) {
        return json.write(value);
    }

    /** The formats leave JSON to the converter after them. */
    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return false;
    }

    @Override
    public Object read(byte[] payload, Type type) {
        return json.read(payload, type);
    }

    /** Stops a mapper that takes the type for a bean and would write the internals of its library, before it has spent a second on them. */
    private static final class Internals extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;
        private static final Set<String> GETTERS =
                Set.of("getDefaultInstanceForType", "getSchema", "getAttributeNames");

        private final Class<?> type;

        Internals(Class<?> type) {
            this.type = type;
        }

        /** Unlike {@code changeProperties}, this is called without the properties that a mix-in ignores. */
        @Override
        public List<BeanPropertyWriter> orderProperties(
                SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> properties) {
            if (bean.getBeanClass() == type && properties.stream().anyMatch(Internals::isInternal)) {
                throw new IllegalStateException(type + " is no bean");
            }
            return properties;
        }

        private static boolean isInternal(BeanPropertyWriter property) {
            return GETTERS.contains(property.getMember().getName());
        }
    }
}
