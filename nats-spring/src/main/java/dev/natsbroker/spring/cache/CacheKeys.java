package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.KeyTokens;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
    private static final Set<String> KOTLIN_TUPLES = Set.of("kotlin.Pair", "kotlin.Triple");

    private CacheKeys() {}

    static String encode(Object key) {
        String text = textOf(key);
        Structure structure = new Structure();
        boolean isAmbiguous = partsOf(key) == null && !isDate(key)
                ? LOOKS_LIKE_PARTS.matcher(text).find()
                : structure.add(key);
        return isAmbiguous ? "=parts=" + KeyTokens.hash(structure.text + ":" + text) : KeyTokens.encode(text);
    }

    /** Its text has no milliseconds. */
    private static boolean isDate(Object key) {
        return key.getClass().equals(Date.class);
    }

    /** The nesting and the lengths of a key's parts. */
    private static final class Structure {
        private final StringBuilder text = new StringBuilder();
        private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

        /** Returns whether the text of the part could also be that of others. */
        boolean add(Object part) {
            if (isDate(part)) {
                long millis = ((Date) part).getTime() % 1000;
                text.append(millis);
                return millis != 0;
            }
            Collection<?> inner = partsOf(part);
            if (inner == null) {
                String own = part.toString();
                text.append(own.length());
                return AMBIGUOUS_PART.matcher(own).find();
            }
            if (!enclosing.add(part)) {
                return false;
            }
            boolean isAmbiguous = false;
            text.append('[');
            for (Object each : inner) {
                isAmbiguous |= each != null && add(each);
                text.append(',');
            }
            text.append(']');
            enclosing.remove(part);
            return isAmbiguous;
        }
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
        List<Field> components = componentsOf(key.getClass());
        return !components.isEmpty() && showsAll(key, components)
                ? components.stream()
                        .<@Nullable Object>map(field -> read(field, key))
                        .toList()
                : null;
    }

    /** Those of a record or of a Kotlin data class, whose other properties follow its components. */
    private static List<Field> componentsOf(Class<?> type) {
        if (!type.isRecord() && !KotlinDetector.isKotlinType(type)) {
            return List.of();
        }
        long count = type.isRecord()
                ? type.getRecordComponents().length
                : Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.getName().matches("component\\d+(-.*)?"))
                        .count();
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .limit(count)
                .toList();
    }

    /** A class whose text leaves out a component has chosen what identifies it. */
    private static boolean showsAll(Object key, List<Field> components) {
        String text = key.toString();
        return KOTLIN_TUPLES.contains(key.getClass().getName())
                || (text.startsWith(key.getClass().getSimpleName())
                        && components.stream().allMatch(field -> text.contains(field.getName() + "=")));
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
