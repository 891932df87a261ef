package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts all types other than byte arrays and strings to and from JSON, using the application's mapper.
 *
 * @since 0.1.0
 */
public final class JacksonConverter implements PayloadConverter {
    private final JsonMapper mapper;

    /** Creates a converter that reads and writes with {@code mapper}. */
    public JacksonConverter(JsonMapper mapper) {
        this.mapper = mapper;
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
    public byte[] write(Object value) {
        try {
            return mapper.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw new PayloadConversionException(
                    "Value of type " + value.getClass().getName() + " cannot be written as JSON: "
                            + e.getOriginalMessage(),
                    e);
        }
    }

    @Override
    public Object read(byte[] payload, Type type) {
        Object value;
        try {
            value = mapper.readValue(payload, mapper.constructType(type));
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
