package dev.natsbroker.spring.cloud.stream.headers;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The type of a header that is sent as a string. A closed set: a received message cannot name a class. */
enum HeaderType {
    INTEGER(Integer.class, Object::toString, Integer::valueOf),
    LONG(Long.class, Object::toString, Long::valueOf),
    SHORT(Short.class, Object::toString, Short::valueOf),
    BYTE(Byte.class, Object::toString, Byte::valueOf),
    DOUBLE(Double.class, Object::toString, Double::valueOf),
    FLOAT(Float.class, Object::toString, Float::valueOf),
    DECIMAL(BigDecimal.class, Object::toString, BigDecimal::new),
    BIG_INTEGER(BigInteger.class, Object::toString, BigInteger::new),
    BOOLEAN(Boolean.class, Object::toString, Boolean::valueOf),
    UUID(UUID.class, Object::toString, java.util.UUID::fromString),
    BYTES(byte[].class, HeaderType::toBase64, text -> Base64.getDecoder().decode(text)),

    /** A string with characters or line breaks that NATS headers do not allow; percent-encoded. */
    TEXT(String.class, HeaderType::toPercents, text -> URLDecoder.decode(text, StandardCharsets.UTF_8));

    private final Class<?> type;
    private final Function<Object, String> writer;
    private final Function<String, Object> reader;

    HeaderType(Class<?> type, Function<Object, String> writer, Function<String, Object> reader) {
        this.type = type;
        this.writer = writer;
        this.reader = reader;
    }

    /** The type of a value; null for a plain string, and for a value that cannot be a header. */
    static @Nullable HeaderType of(Object value) {
        if (value instanceof String text) {
            return isPlain(text) ? null : TEXT;
        }
        for (HeaderType type : values()) {
            if (type.type == value.getClass()) {
                return type;
            }
        }
        return null;
    }

    /** The type with this name; null if there is none. */
    static @Nullable HeaderType named(String name) {
        for (HeaderType type : values()) {
            if (type.toString().equals(name)) {
                return type;
            }
        }
        return null;
    }

    /** Whether ADR-4 allows the value. Leading or trailing spaces would be lost. */
    private static boolean isPlain(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c < 127) && text.strip().length() == text.length();
    }

    String write(Object value) {
        return writer.apply(value);
    }

    /** Parses the value; returns the string itself if it is not of this type. */
    Object read(String text) {
        try {
            return reader.apply(text);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    private static String toBase64(Object value) {
        return Base64.getEncoder().encodeToString((byte[]) value);
    }

    private static String toPercents(Object value) {
        return URLEncoder.encode((String) value, StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
