package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.KeyTokens;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes cache keys as tokens of bucket keys. A key is identified by its {@code toString()}, so 1 and "1" are the same key, in every JVM.
 *
 * <p>The text of a key with parts, such as a method's arguments, a list or a record, does not show where a part ends if that part contains a
 * separator. Such a key becomes {@code =parts=} and a hash that covers the length of each part.
 */
final class CacheKeys {
    /** Spring has no accessor for them. */
    private static final Field ARGUMENTS =
            Objects.requireNonNull(ReflectionUtils.findField(SimpleKey.class, "params"), "SimpleKey.params");

    private static final Pattern AMBIGUOUS_PART = Pattern.compile("[,=\\[\\]{}()]|^(null)?$");
    private static final Pattern LOOKS_LIKE_PARTS = Pattern.compile("^(SimpleKey )?\\[");

    private CacheKeys() {}

    static String encode(Object key) {
        String text = textOf(key);
        Collection<?> parts = partsOf(key);
        StringBuilder structure = new StringBuilder();
        boolean isAmbiguous = parts == null ? LOOKS_LIKE_PARTS.matcher(text).find() : describe(parts, structure);
        return isAmbiguous ? "=parts=" + KeyTokens.hash(structure + ":" + text) : KeyTokens.encode(text);
    }

    /** Appends the nesting and the lengths of the parts, and returns whether their joined text could also be that of other parts. */
    private static boolean describe(Collection<?> parts, StringBuilder structure) {
        boolean isAmbiguous = false;
        structure.append('[');
        for (Object part : parts) {
            Collection<?> inner = part == null ? null : partsOf(part);
            if (inner != null) {
                isAmbiguous |= describe(inner, structure);
            } else if (part != null) {
                String text = textOf(part);
                structure.append(text.length());
                isAmbiguous |= AMBIGUOUS_PART.matcher(text).find();
            }
            structure.append(',');
        }
        structure.append(']');
        return isAmbiguous;
    }

    /** Null for a single value. */
    private static @Nullable Collection<?> partsOf(Object key) {
        if (key instanceof SimpleKey) {
            return partsOf(Objects.requireNonNull(read(ARGUMENTS, key)));
        }
        if (key.getClass().isArray()) {
            return Arrays.asList(ObjectUtils.toObjectArray(key));
        }
        if (key instanceof Collection<?> elements) {
            return elements;
        }
        if (key instanceof Map<?, ?> map) {
            return map.entrySet();
        }
        if (key instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (key instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        return hasGeneratedText(key) ? componentsOf(key) : null;
    }

    /** A record or a data class with a text of its own has chosen what identifies it. */
    private static boolean hasGeneratedText(Object key) {
        Class<?> type = key.getClass();
        return (type.isRecord() || KotlinDetector.isKotlinType(type))
                && textOf(key).startsWith(type.getSimpleName() + (type.isRecord() ? '[' : '('));
    }

    /** A data class can have more properties than its text shows; they follow its components. */
    private static List<?> componentsOf(Object key) {
        Class<?> type = key.getClass();
        long count = type.isRecord()
                ? type.getRecordComponents().length
                : Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.getName().matches("component\\d+(-.*)?"))
                        .count();
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .limit(count)
                .<@Nullable Object>map(field -> read(field, key))
                .toList();
    }

    private static @Nullable Object read(Field field, Object owner) {
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, owner);
    }

    private static String textOf(Object key) {
        if (key instanceof Object[] array) {
            return Arrays.deepToString(array);
        }
        Method toString = ReflectionUtils.findMethod(key.getClass(), "toString");
        if (toString == null || toString.getDeclaringClass() == Object.class) {
            throw new IllegalArgumentException("Cache key of " + key.getClass()
                    + " has no value-based toString(): override toString(), or set a key in the annotation");
        }
        return key.toString();
    }

    /** For native images. */
    static final class Hints implements RuntimeHintsRegistrar {
        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            hints.reflection().registerField(ARGUMENTS);
        }
    }
}
