package dev.natsbroker.spring.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.Objenesis;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The fields that identify an object in a cache key.
 *
 * <p>The object's own {@code equals} tells which they are: a field is cleared in a copy, and does not count if the copy still equals the object.
 * Two objects with the same remaining fields both equal that copy, and so each other.
 *
 * @param type the object's class, or the superclass of an equal copy
 * @param fields beginning with those that {@code type} itself declares
 * @param values null or zero for a field that does not count
 */
record KeyFields(Class<?> type, List<Field> fields, List<@Nullable Object> values) {
    /** Its own cache would keep the classes of a stopped application. */
    private static final Objenesis INSTANCES = new ObjenesisStd(false);

    /** Null if the fields cannot be read. */
    static @Nullable KeyFields of(Object object) {
        KeyFields all = read(object, object.getClass());
        if (all == null || comparesAllComponents(all.type)) {
            return all;
        }
        // A field that equals() fills on first use must not differ between the lookup and the put.
        boolean _ = hasEquals(all.type) && all.isEqualTo(object);
        return identifying(object, Objects.requireNonNull(read(object, all.type)));
    }

    /** What the application's classes add to a collection, without transient fields; null if that cannot be read. */
    static @Nullable KeyFields ofSubclass(Object collection) {
        KeyFields own = read(collection, collection.getClass(), field -> !isOfJdk(field.getDeclaringClass()));
        return own == null ? null : own.withoutTransient();
    }

    private static KeyFields identifying(Object object, KeyFields all) {
        if (hasEquals(all.type)) {
            Class<?> comparing = equalsOf(all.type).getDeclaringClass();
            KeyFields inherited = comparing == all.type ? null : read(object, comparing);
            if (inherited != null && inherited.isEqualTo(object)) {
                return inherited.withoutIgnored(object);
            }
            return all.isEqualTo(object) ? all.withoutIgnored(object) : all;
        }
        return all.withoutTransient();
    }

    static boolean hasEquals(Class<?> type) {
        return equalsOf(type).getDeclaringClass() != Object.class;
    }

    static boolean hasEqualsOfJdk(Class<?> type) {
        return isOfJdk(equalsOf(type).getDeclaringClass());
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null;
    }

    /** Whether this is a record with the compiler's {@code equals}, which is final. */
    static boolean comparesAllComponents(Class<?> type) {
        return type.isRecord() && Modifier.isFinal(equalsOf(type).getModifiers());
    }

    private static Method equalsOf(Class<?> type) {
        return ClassUtils.getMethod(type, "equals", Object.class);
    }

    private static @Nullable KeyFields read(Object object, Class<?> type) {
        return read(object, type, field -> true);
    }

    private static @Nullable KeyFields read(Object object, Class<?> type, Predicate<Field> counts) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(
                type, fields::add, field -> !Modifier.isStatic(field.getModifiers()) && counts.test(field));
        // The JDK hides the fields of some of its classes.
        if (isOfJdk(type) || !fields.stream().allMatch(Field::trySetAccessible)) {
            return null;
        }
        List<@Nullable Object> values = new ArrayList<>();
        fields.forEach(field -> values.add(ReflectionUtils.getField(field, object)));
        return new KeyFields(type, fields, values);
    }

    List<String> names() {
        return fields.stream().map(Field::getName).toList();
    }

    private KeyFields withoutIgnored(Object object) {
        KeyFields kept = this;
        for (int i = 0; i < fields.size(); i++) {
            KeyFields fewer = kept.without(i);
            kept = fewer.isEqualTo(object) ? fewer : kept;
        }
        return kept;
    }

    private KeyFields withoutTransient() {
        KeyFields kept = this;
        for (int i = 0; i < fields.size(); i++) {
            kept = Modifier.isTransient(fields.get(i).getModifiers()) ? kept.without(i) : kept;
        }
        return kept;
    }

    private KeyFields without(int index) {
        List<@Nullable Object> fewer = new ArrayList<>(values);
        fewer.set(index, Array.get(Array.newInstance(fields.get(index).getType(), 1), 0));
        return new KeyFields(type, fields, fewer);
    }

    private boolean isEqualTo(Object object) {
        try {
            Object copy = copy();
            return Objects.equals(copy, object) && Objects.equals(object, copy);
        } catch (ReflectiveOperationException | RuntimeException | InstantiationError | AssertionError e) {
            return false; // the class needs a cleared field, or is abstract
        }
    }

    private Object copy() throws ReflectiveOperationException {
        if (type.isRecord()) {
            Class<?>[] types = fields.stream().map(Field::getType).toArray(Class<?>[]::new);
            return ReflectionUtils.accessibleConstructor(type, types).newInstance(values.toArray());
        }
        Object copy = INSTANCES.newInstance(type);
        for (int i = 0; i < fields.size(); i++) {
            fields.get(i).set(copy, values.get(i));
        }
        return copy;
    }
}
