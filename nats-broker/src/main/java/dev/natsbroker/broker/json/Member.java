package dev.natsbroker.broker.json;

import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One member of a {@link Struct}, as its field declares it. Immutable. */
final class Member {

    final int index;
    final String name;
    final Type type;
    final Class<?> rawType;
    final boolean isInline;
    final boolean isUnsigned;
    final boolean isInt32;
    final boolean isDuration;

    /** Whether it is a pointer in Go: it has no zero value, and JSON null clears it. */
    final boolean isNullable;

    /** The name with its quotes and the colon. */
    final byte[] label;

    private final Field field;
    private final boolean omitsEmpty;

    Member(int index, Field field, Dialect dialect) {
        JsonName renamed = field.getAnnotation(JsonName.class);
        this.index = index;
        this.name = renamed == null ? dialect.nameOf(field.getName()) : renamed.value();
        this.type = field.getGenericType();
        this.rawType = field.getType();
        this.isInline = field.isAnnotationPresent(Inline.class);
        this.isUnsigned = field.isAnnotationPresent(Unsigned.class);
        this.isInt32 = field.isAnnotationPresent(Int32.class);
        this.isDuration = field.getName().endsWith(Dialect.NANOS);
        this.isNullable = !rawType.isPrimitive() && field.getAnnotatedType().isAnnotationPresent(Nullable.class);
        this.label = ('"' + name + "\":").getBytes(StandardCharsets.UTF_8);
        this.field = field;
        this.omitsEmpty = field.isAnnotationPresent(OmitEmpty.class);
        field.setAccessible(true);
    }

    @Nullable
    Object get(Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    void set(Object owner, @Nullable Object value) throws IllegalAccessException {
        field.set(owner, value);
    }

    boolean omits(@Nullable Object value) {
        return omitsEmpty && isEmpty(value) && !(isNullable && value instanceof Number);
    }

    /** Go's {@code omitempty}. */
    static boolean isEmpty(@Nullable Object value) {
        if (value instanceof String text) {
            return text.isEmpty();
        } else if (value instanceof Number number) {
            return number.doubleValue() == 0;
        } else if (value instanceof Boolean flag) {
            return !flag;
        } else if (value instanceof byte[] bytes) {
            return bytes.length == 0;
        } else if (value instanceof Enum<?> constant) {
            return constant.ordinal() == 0 && constant instanceof WireName;
        } else if (value instanceof Collection<?> elements) {
            return elements.isEmpty();
        }
        return value == null || (value instanceof Map<?, ?> map && map.isEmpty());
    }
}
