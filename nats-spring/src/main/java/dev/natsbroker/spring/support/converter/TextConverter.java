package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Converts strings to and from UTF-8. Any payload can be read as a string, unless its content type names another charset. */
final class TextConverter implements PayloadConverter {
    static final String TEXT = "text/plain";

    @Override
    public String contentType() {
        return TEXT;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return CharSequence.class.isAssignableFrom(type);
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return type == String.class
                || type == CharSequence.class
                || (type == Object.class && contentType != null && contentType.startsWith("text/"));
    }

    @Override
    public byte[] write(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        return read(Charsets.toUtf8(payload), type);
    }

    @Override
    public Object read(byte[] payload, Type type) {
        return new String(payload, StandardCharsets.UTF_8);
    }
}
