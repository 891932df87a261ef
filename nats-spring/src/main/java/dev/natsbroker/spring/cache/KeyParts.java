package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.bucket.KeyTokens;
import dev.natsbroker.spring.cache.KeyPart.Kind;
import java.lang.reflect.Field;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Takes one cache key apart, and computes the digest of each part. Owned by the calling thread. */
final class KeyParts {
    /** Spring has no accessor for them. */
    static final Field ARGUMENTS =
            Objects.requireNonNull(ReflectionUtils.findField(SimpleKey.class, "params"), "SimpleKey.params");

    /** A field can lead to all objects of the application, each on many paths. */
    private static final int MAX_DEPTH = 200;

    private static final int MAX_OBJECTS = 100_000;

    private final Object key;
    private final IdentityHashMap<Object, Integer> enclosing = new IdentityHashMap<>();
    private int objects;

    private KeyParts(Object key) {
        this.key = key;
    }

    /** @throws IllegalArgumentException if the key's value cannot be determined */
    static KeyPart of(Object key) {
        KeyParts parts = new KeyParts(key);
        try {
            return parts.part(key, false);
        } catch (Refusal e) {
            throw e;
        } catch (RuntimeException e) { // such as from the lazy collection of an entity
            throw parts.refusalBecause("reading it throws " + e.getClass(), e);
        }
    }

    /** @param isOwned whether it is within an object whose class can compare it by its content */
    private KeyPart part(@Nullable Object value, boolean isOwned) {
        if (value == null) {
            return single(null, Kind.SINGLE, "null");
        }
        String exact = SingleValues.ofKnown(value);
        if (exact != null) {
            return single(value, Kind.SINGLE, exact);
        }
        Integer depth = enclosing.putIfAbsent(value, enclosing.size());
        if (depth != null) {
            return single(value, Kind.CYCLE, depth.toString());
        }
        if (enclosing.size() > MAX_DEPTH) {
            throw refusal(value, "is nested in more than " + MAX_DEPTH + " others");
        }
        KeyPart part = takeApart(value, isOwned);
        enclosing.remove(value);
        return part;
    }

    private KeyPart takeApart(Object value, boolean isOwned) {
        if (value.getClass().isArray()) {
            return container(value, Kind.ARRAY, Arrays.asList(ObjectUtils.toObjectArray(value)), isOwned);
        }
        Object plain = KeyFields.hasEqualsOfJdk(value.getClass()) ? null : plainCopyOf(value);
        if (plain != null && !value.equals(plain)) {
            return extended(value, plain);
        }
        return switch (value) {
            case SimpleKey arguments -> container(value, Kind.ARGUMENTS, argumentsOf(arguments), isOwned);
            case List<?> list -> container(value, Kind.LIST, list, isOwned);
            case Set<?> set -> container(value, Kind.SET, set, isOwned);
            case Collection<?> other -> container(value, Kind.COLLECTION, other, isOwned);
            case Map<?, ?> map -> container(value, Kind.MAP, map.entrySet(), isOwned);
            case Map.Entry<?, ?> entry ->
                container(value, Kind.ENTRY, Arrays.asList(entry.getKey(), entry.getValue()), isOwned);
            case Optional<?> optional ->
                container(value, Kind.OPTIONAL, optional.stream().toList(), isOwned);
            default -> object(value, isOwned);
        };
    }

    /** Null unless it is a container. */
    private static @Nullable Object plainCopyOf(Object value) {
        return switch (value) {
            case Set<?> set -> new LinkedHashSet<>(set);
            case Collection<?> other -> new ArrayList<>(other);
            case Map<?, ?> map -> new LinkedHashMap<>(map);
            case Map.Entry<?, ?> entry -> new AbstractMap.SimpleImmutableEntry<>(entry);
            default -> null;
        };
    }

    /** A container whose {@code equals} compares more than its elements. */
    private KeyPart extended(Object value, Object elements) {
        KeyFields own = KeyFields.ofSubclass(value);
        if (own == null) {
            throw refusal(value, "has fields that its module does not open");
        }
        List<KeyPart> parts = parts(own.values(), true);
        parts.add(part(elements, true));
        List<String> names = Stream.concat(own.names().stream(), Stream.of("")).toList();
        return new KeyPart(
                value, Kind.OBJECT, parts, names, digest(Kind.OBJECT, own.type().getName() + names, parts));
    }

    private static List<?> argumentsOf(SimpleKey key) {
        ReflectionUtils.makeAccessible(ARGUMENTS);
        return Arrays.asList(ObjectUtils.toObjectArray(ReflectionUtils.getField(ARGUMENTS, key)));
    }

    private KeyPart container(Object value, Kind kind, Collection<?> elements, boolean isOwned) {
        List<KeyPart> parts = parts(elements, isOwned);
        if (kind == Kind.SET || kind == Kind.MAP) {
            parts = KeyTexts.sorted(parts);
        }
        String type =
                kind == Kind.ARRAY || kind == Kind.COLLECTION ? value.getClass().getName() : "";
        List<String> names = kind == Kind.ENTRY ? List.of("key", "value") : List.of();
        return new KeyPart(value, kind, parts, names, digest(kind, type, parts));
    }

    private KeyPart object(Object value, boolean isOwned) {
        Class<?> type = value.getClass();
        if (++objects > MAX_OBJECTS) {
            throw refusal(value, "is one of more than " + MAX_OBJECTS + " objects");
        }
        if (type == Object.class
                || type.isHidden()
                || !(isOwned || KeyFields.hasEquals(type) || KeyTexts.hasText(type))) {
            throw refusal(value, "has neither equals() nor toString()");
        }
        if (!isOwned && KeyTexts.hasText(type)) {
            String _ = value.toString(); // before the fields are read, since it may fill one
        }
        KeyFields fields = KeyFields.of(value);
        if (fields == null) {
            String serialized = SingleValues.ofSerializable(value);
            if (serialized == null) {
                throw refusal(value, "has fields that its module does not open, and cannot be serialized");
            }
            return single(value, Kind.SINGLE, serialized);
        }
        List<KeyPart> parts = parts(fields.values(), isOwned || !KeyFields.comparesAllComponents(type));
        List<String> names = fields.names();
        return new KeyPart(
                value,
                Kind.OBJECT,
                parts,
                names,
                digest(Kind.OBJECT, fields.type().getName() + names, parts));
    }

    private List<KeyPart> parts(Collection<?> values, boolean isOwned) {
        List<KeyPart> parts = new ArrayList<>();
        for (Object each : values) {
            parts.add(part(each, isOwned));
        }
        return parts;
    }

    private static KeyPart single(@Nullable Object value, Kind kind, String exact) {
        return new KeyPart(value, kind, List.of(), List.of(), digest(kind, exact, List.of()));
    }

    /** Stored entries depend on this format, and on the names of the kinds. */
    private static String digest(Kind kind, String own, List<KeyPart> parts) {
        StringBuilder exact = new StringBuilder(kind + ":" + own.length() + ":" + own);
        parts.forEach(part -> exact.append(part.digest()));
        return KeyTokens.hash(exact.toString());
    }

    private Refusal refusal(Object part, String reason) {
        return refusalBecause("its part of " + part.getClass() + " " + reason, null);
    }

    /** Shows no values, since a key may hold a secret. */
    private Refusal refusalBecause(String reason, @Nullable Throwable cause) {
        return new Refusal(
                "The value of a cache key of " + key.getClass() + " cannot be determined, because " + reason
                        + ". A key may consist of values, collections, records and classes with equals(). Implement equals()"
                        + " so that it compares only such fields, or choose a key in the annotation, such as key = \"#order.id\"",
                cause);
    }

    private static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Refusal(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }
}
