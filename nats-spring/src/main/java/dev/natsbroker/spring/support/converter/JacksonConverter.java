package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts all types other than byte arrays and strings to and from JSON, using the application's mapper.
 *
 * @since 0.1.0
 */
public final class JacksonConverter implements PayloadConverter {
    private final JsonMapper mapper;
    private final boolean knowsKotlin;
    private final WrittenTypes writtenTypes;

    /** A reader has found its deserializer once, which the mapper would look up for each payload. */
    private final Map<Type, ObjectReader> readers = new ConcurrentHashMap<>();

    /** Creates a converter that reads and writes with {@code mapper}. */
    public JacksonConverter(JsonMapper mapper) {
        this.mapper = mapper;
        this.writtenTypes = new WrittenTypes(mapper);
        this.knowsKotlin = KotlinDetector.isKotlinPresent()
                && mapper.registeredModules().stream()
                        .anyMatch(module -> module.getClass().getSimpleName().equals("KotlinModule"));
    }

    /** Whether this is a Kotlin class whose constructor the mapper cannot call, or would call without its default values. */
    boolean lacksKotlinModuleFor(Class<?> type) {
        return !knowsKotlin
                && KotlinDetector.isKotlinType(type)
                && !type.isEnum()
                && ValueClass.of(type) == null
                && !ClassUtils.hasConstructor(type);
    }

    /** Without its module for Kotlin, Jackson takes a value class for a bean that it cannot create. */
    private @Nullable ValueClass unknownValueClass(Type type) {
        return knowsKotlin ? null : ValueClass.of(type);
    }

    @Override
    public String contentType() {
        return MediaTypes.JSON;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return true;
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return contentType == null || MediaTypes.mayBeJson(contentType);
    }

    @Override
    public byte[] write(Object given) {
        Object value = DeclaredValue.plain(given);
        ValueClass valueClass = unknownValueClass(value.getClass());
        try {
            if (valueClass == null && given instanceof DeclaredValue declared) {
                return mapper.writer().forType(typeOf(declared)).writeValueAsBytes(value);
            }
            return mapper.writeValueAsBytes(valueClass == null ? value : valueClass.unbox(value));
        } catch (JacksonException e) {
            throw new PayloadConversionException(
                    "Value of type " + value.getClass().getName() + " cannot be written as JSON: "
                            + e.getOriginalMessage(),
                    e);
        }
    }

    /** The value's own class, so that it keeps its properties and its serializer, with the type arguments of the declaration. */
    private JavaType typeOf(DeclaredValue declared) {
        Class<?> own = declared.value().getClass();
        try {
            return mapper.getTypeFactory().constructSpecializedType(writtenTypes.of(declared.type()), own);
        } catch (IllegalArgumentException narrower) {
            // The class has fixed an argument that the declaration leaves open, and so knows more.
            return mapper.constructType(own);
        }
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        return read(Charsets.toUtf8(payload), type);
    }

    @Override
    public Object read(byte[] payload, Type type) {
        ValueClass valueClass = unknownValueClass(type);
        return valueClass == null
                ? readJson(payload, type)
                : valueClass.boxPayload(read(payload, valueClass.underlyingType()));
    }

    private ObjectReader readerOf(Type type) {
        ObjectReader known = readers.get(type);
        return known != null
                ? known
                : readers.computeIfAbsent(type, each -> mapper.readerFor(mapper.constructType(each)));
    }

    private Object readJson(byte[] payload, Type type) {
        Object value;
        try {
            value = readerOf(type).readValue(payload);
        } catch (JacksonException e) {
            throw new PayloadConversionException(
                    "Payload of " + payload.length + " bytes cannot be read as JSON of type " + type.getTypeName()
                            + ": " + e.getOriginalMessage(),
                    e);
        }
        if (value == null) {
            throw new PayloadConversionException(
                    "Payload is the JSON value null, where a value of type " + type.getTypeName() + " is needed", null);
        }
        return value;
    }
}
