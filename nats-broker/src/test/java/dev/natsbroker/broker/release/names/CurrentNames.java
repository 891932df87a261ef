package dev.natsbroker.broker.release.names;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.json.AlwaysGoJson;
import dev.natsbroker.broker.json.DeclaredMember;
import dev.natsbroker.broker.json.JavaJson;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.json.WireName;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The names that today's code writes, found by following the types of some roots. A type that it cannot describe is an error. */
final class CurrentNames {

    /** A name, with the Java type of its value. */
    record Found(Name name, Class<?> type, Format format) {}

    private static final Set<Class<?>> SCALARS = Set.of(
            boolean.class,
            Boolean.class,
            int.class,
            Integer.class,
            long.class,
            Long.class,
            String.class,
            byte[].class,
            Instant.class,
            UUID.class);

    private final SortedMap<String, Found> byPath = new TreeMap<>();
    private final Set<Class<?>> classes = new HashSet<>();
    private final Deque<Class<?>> enclosing = new ArrayDeque<>();

    CurrentNames(Collection<Root> roots) {
        roots.forEach(root -> walk(new Place(root.use(), root.name(), root.format(), false), root.type()));
    }

    /** In the order of their paths. */
    List<Name> all() {
        return byPath.values().stream().map(Found::name).toList();
    }

    @Nullable
    Found find(String path) {
        return byPath.get(path);
    }

    /** Whether the members of this record are among the names. */
    boolean covers(Class<?> type) {
        return classes.contains(type);
    }

    private void walk(Place place, Type type) {
        if (type instanceof ParameterizedType generic) {
            walkGeneric(place, (Class<?>) generic.getRawType(), generic.getActualTypeArguments());
        } else if (type instanceof Class<?> plain) {
            walkClass(place, plain);
        } else {
            throw cannotDescribe(place, type);
        }
    }

    private void walkGeneric(Place place, Class<?> type, Type[] arguments) {
        if (Map.class.isAssignableFrom(type) && arguments[0] instanceof Class<?> key && SCALARS.contains(key)) {
            add(place, "map by " + key.getSimpleName(), type);
            walk(place.then("{}"), arguments[1]);
        } else if (type == List.class || Set.class.isAssignableFrom(type)) {
            add(place, type == List.class ? "list" : "set", type);
            walk(place.then("[]"), arguments[0]);
        } else {
            throw cannotDescribe(place, type);
        }
    }

    private void walkClass(Place place, Class<?> type) {
        if (SCALARS.contains(type)) {
            add(place, (place.isUnsigned ? "unsigned " : "") + type.getSimpleName(), type);
        } else if (type == Call.class) {
            add(place, "call", type);
        } else if (type == RawJson.class) {
            add(place, "any JSON", type);
        } else if (type.isArray()) {
            add(place, "list", type);
            walk(place.then("[]"), type.getComponentType());
        } else if (type.isEnum()) {
            walkConstants(place, type);
        } else if (type.isSealed() && place.format == Format.JACKSON) {
            walkSubtypes(place, type);
        } else if (place.format == Format.JAVA_JSON && type.isAnnotationPresent(AlwaysGoJson.class)) {
            add(place, "object in a string", type);
            walkMembers(new Place(place.use, place.path, Format.GO_JSON, false), type);
        } else {
            add(place, "object", type);
            walkMembers(place, type);
        }
    }

    private void walkMembers(Place place, Class<?> type) {
        if (!DeclaredMember.areIn(type) || enclosing.contains(type)) {
            throw cannotDescribe(place, type);
        }
        classes.add(type);
        enclosing.push(type);
        for (DeclaredMember member : place.format.membersOf(type)) {
            if (member.isInline() && member.type() instanceof Class<?> inlined) {
                walkMembers(place, inlined);
            } else {
                walk(place.member(member), member.type());
            }
        }
        enclosing.pop();
    }

    /** The first constant of nats-server's enums is bound by its position: it is what a missing member means. */
    private void walkConstants(Place place, Class<?> type) {
        Object[] constants = type.getEnumConstants();
        add(place, constants[0] instanceof WireName ? "enum, first " + textOf(constants[0]) : "enum", type);
        for (Object constant : constants) {
            add(place.then("=" + textOf(constant)), "constant", type);
        }
    }

    private static String textOf(Object constant) {
        return Name.word(JavaJson.text(constant).replace("\"", ""));
    }

    private void walkSubtypes(Place place, Class<?> type) {
        JsonTypeInfo tagging = type.getAnnotation(JsonTypeInfo.class);
        if (tagging == null || tagging.use() != JsonTypeInfo.Id.SIMPLE_NAME) {
            throw cannotDescribe(place, type);
        }
        classes.add(type);
        add(place, "object tagged by " + tagging.property(), type);
        for (Class<?> subtype : type.getPermittedSubclasses()) {
            JsonTypeName renamed = subtype.getAnnotation(JsonTypeName.class);
            String tag = renamed == null ? subtype.getSimpleName() : renamed.value();
            walk(place.then("<" + Name.word(tag) + ">"), subtype);
        }
    }

    private void add(Place place, String form, Class<?> type) {
        Found found = new Found(new Name(place.use, place.path, form), type, place.format);
        if (byPath.putIfAbsent(place.path, found) != null) {
            throw new IllegalStateException("Two things have the name " + place.path + ": give the new one another");
        }
    }

    private static IllegalStateException cannotDescribe(Place place, Type type) {
        return new IllegalStateException("Cannot list the names of " + type.getTypeName() + " at " + place.path
                + ": use a record that does not contain itself, or add this kind of type to CurrentNames");
    }

    private record Place(Use use, String path, Format format, boolean isUnsigned) {

        Place then(String step) {
            return new Place(use, path + step, format, isUnsigned);
        }

        Place member(DeclaredMember member) {
            return new Place(use, path + '.' + Name.word(member.name()), format, member.isUnsigned());
        }
    }
}
