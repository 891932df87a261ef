package dev.natsbroker.broker.json;

import dev.natsbroker.broker.text.GoQuote;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads values by their declared types. Recursion is bounded by the depth of those. Used by one thread. */
final class JsonDecoder {

    /** How closely the input has to fit the types. */
    enum Mode {
        /** Go's decoder with {@link UnknownFields#REJECT}. */
        STRICT,
        /** Go's decoder with {@link UnknownFields#IGNORE}. */
        LENIENT,
        /** As {@link GoJson#pick} says. */
        PICKING,
        /** As {@link JavaJson} says. */
        JAVA
    }

    private static final Map<Class<?>, Object> ZEROS = Map.of(
            boolean.class,
            false,
            int.class,
            0,
            Integer.class,
            0,
            long.class,
            0L,
            Long.class,
            0L,
            String.class,
            "",
            Instant.class,
            GoTime.ZERO,
            List.class,
            List.of(),
            Map.class,
            Map.of(),
            RawJson.class,
            RawJson.NULL);

    private final JsonCursor in;
    private final Mode mode;
    private final Dialect dialect;

    private JsonDecoder(JsonCursor in, Mode mode) {
        this.in = in;
        this.mode = mode;
        this.dialect = mode == Mode.JAVA ? Dialect.JAVA : Dialect.GO;
    }

    /** Reads any number of documents into one struct. */
    static <T> T decodeAll(byte[] json, Class<T> type, Mode mode) {
        JsonDecoder decoder = new JsonDecoder(new JsonCursor(json), mode);
        Struct struct = Struct.of(type, decoder.dialect);
        @Nullable Object[] values = struct.defaults();
        while (decoder.nextObject()) {
            decoder.readMembers(struct, values);
        }
        return type.cast(decoder.finish(struct, values));
    }

    /** Reads any number of documents, and passes on each value of a member that {@code types} has. */
    static void decodeMembers(byte[] json, Map<String, Class<?>> types, BiConsumer<String, Object> receiver) {
        JsonDecoder decoder = new JsonDecoder(new JsonCursor(json), Mode.LENIENT);
        JsonCursor in = decoder.in;
        while (decoder.nextObject()) {
            for (in.beginObject(); in.nextName(); in.endValue()) {
                String name = decoder.match(types.keySet());
                Class<?> type = types.get(name);
                if (type == null || (in.isNull() && !type.isArray())) {
                    in.skipValue();
                } else {
                    receiver.accept(name, Objects.requireNonNull(decoder.readElement(type, null)));
                }
            }
        }
    }

    /** Reads exactly one document. */
    static <T> T decodeOne(byte[] json, Class<T> type, Mode mode) {
        JsonCursor in = new JsonCursor(json);
        in.beginDocument();
        T value = type.cast(new JsonDecoder(in, mode).read(type, null));
        if (in.hasMore()) {
            throw new GoJsonException("json: the document is followed by more");
        }
        return value;
    }

    private boolean nextObject() {
        while (in.hasMore()) {
            in.beginDocument();
            if (!in.isNull()) {
                return true;
            }
            in.skipNull();
        }
        return false;
    }

    /** @param member whose annotations say what kind a number is; null for a plain one */
    private Object read(Type type, @Nullable Member member) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return arguments.length == 2
                    ? readMap(arguments[0], arguments[1], member)
                    : readArray(collectionOf(generic.getRawType()), arguments[0], member);
        } else if (type == String.class) {
            return in.readText();
        } else if (type == long.class || type == Long.class) {
            return readLong(member);
        } else if (type == int.class || type == Integer.class) {
            return readInt(member);
        } else if (type == boolean.class || type == Boolean.class) {
            return in.readBoolean();
        } else if (type == Instant.class) {
            return dialect == Dialect.GO ? in.readTime() : Instant.parse(in.readText());
        } else if (type == byte[].class) {
            return Base64.getDecoder().decode(in.readText());
        } else if (type == UUID.class) {
            return UUID.fromString(in.readText());
        } else if (type == RawJson.class) {
            return RawJson.of(in.readRaw().getBytes(StandardCharsets.UTF_8));
        }
        return readDeclared((Class<?>) type, member);
    }

    private Object readDeclared(Class<?> type, @Nullable Member member) {
        if (type.isEnum()) {
            return in.readConstant(type.getEnumConstants());
        } else if (type.isArray()) {
            Object[] elements = readArray(new ArrayList<>(), type.getComponentType(), member)
                    .toArray();
            Object array = Array.newInstance(type.getComponentType(), elements.length);
            for (int i = 0; i < elements.length; i++) {
                Array.set(array, i, elements[i]);
            }
            return array;
        } else if (dialect.embeds(type)) {
            return decodeAll(in.readText().getBytes(StandardCharsets.UTF_8), type, Mode.LENIENT);
        }
        Struct struct = Struct.of(type, dialect);
        @Nullable Object[] values = struct.defaults();
        readMembers(struct, values);
        return finish(struct, values);
    }

    private long readLong(@Nullable Member member) {
        if (member != null && member.isUnsigned) {
            return in.readUnsigned();
        }
        return member != null && member.isDuration
                ? in.readInt("a 64-bit integer of nanoseconds", Long.MIN_VALUE, Long.MAX_VALUE)
                : in.readLong();
    }

    private int readInt(@Nullable Member member) {
        return member != null && member.isInt32
                ? in.readInt32()
                : (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, in.readLong()));
    }

    private static Collection<@Nullable Object> collectionOf(Type type) {
        if (type == List.class) {
            return new ArrayList<>();
        }
        return type == Set.class ? new LinkedHashSet<>() : new TreeSet<>();
    }

    private Collection<@Nullable Object> readArray(
            Collection<@Nullable Object> target, Type element, @Nullable Member member) {
        in.beginArray();
        for (int index = 0; in.nextElement(index); index++) {
            target.add(readElement(element, member));
            in.endValue();
        }
        return target;
    }

    private Map<Object, @Nullable Object> readMap(Type key, Type value, @Nullable Member member) {
        Map<Object, @Nullable Object> map = new LinkedHashMap<>();
        for (in.beginObject(); in.nextName(); in.endValue()) {
            map.put(keyOf(key, in.name()), readElement(value, member));
        }
        return map;
    }

    private static Object keyOf(Type type, String name) {
        if (type == Long.class) {
            return Long.valueOf(name);
        }
        return type == Integer.class ? Integer.valueOf(name) : name;
    }

    private @Nullable Object readElement(Type type, @Nullable Member member) {
        return skipsNull(type) ? zeroOf(type) : read(type, member);
    }

    /** As in Go, a type that parses its own text also gets a null. */
    private boolean skipsNull(Type type) {
        if (!in.isNull() || type == RawJson.class || WireName.class.isAssignableFrom(classOf(type))) {
            return false;
        }
        in.skipNull();
        return true;
    }

    private void readMembers(Struct struct, @Nullable Object[] values) {
        for (in.beginObject(); in.nextName(); in.endValue()) {
            Member member = struct.byName().get(match(struct.byName().keySet()));
            if (member != null) {
                readMember(member, values);
            } else if (mode == Mode.STRICT) {
                throw new GoJsonException("json: unknown field " + GoQuote.quote(in.name()));
            } else {
                in.skipValue();
            }
        }
    }

    /** The current name, spelled as in {@code known} if it is among them. */
    private String match(Set<String> known) {
        String name = in.name();
        if ((mode == Mode.STRICT || mode == Mode.LENIENT) && !known.contains(name)) {
            for (String other : known) {
                if (other.equalsIgnoreCase(name)) {
                    return other;
                }
            }
        }
        return name;
    }

    private void readMember(Member member, @Nullable Object[] values) {
        if (member.isInline) {
            Struct inner = Struct.of(member.rawType, dialect);
            @Nullable Object[] innerValues = values[member.index] instanceof Object[] begun ? begun : inner.defaults();
            values[member.index] = innerValues;
            readMember(
                    Objects.requireNonNull(
                            inner.byName().get(match(inner.byName().keySet()))),
                    innerValues);
        } else if (mode == Mode.PICKING) {
            values[member.index] = new JsonDecoder(in.split(), mode).readIfFitting(member);
        } else if (!skipsNull(member.type)) {
            values[member.index] = read(member.type, member);
        } else if (mode == Mode.JAVA || member.isNullable || member.type instanceof ParameterizedType) {
            values[member.index] = null;
        }
    }

    private @Nullable Object readIfFitting(Member member) {
        try {
            return read(member.type, member);
        } catch (GoJsonException e) {
            return null;
        }
    }

    /** Creates a struct, with zero values for what was not read. */
    private Object finish(Struct struct, @Nullable Object[] values) {
        for (Member member : struct.members) {
            if (member.isInline && values[member.index] instanceof Object[] inner) {
                values[member.index] = finish(Struct.of(member.rawType, dialect), inner);
            } else if (values[member.index] == null && !member.isNullable) {
                values[member.index] = zeroOf(member.rawType);
            }
        }
        return struct.create(values);
    }

    private @Nullable Object zeroOf(Type generic) {
        Class<?> type = classOf(generic);
        if (mode == Mode.JAVA && !type.isPrimitive()) {
            return null;
        } else if (type.isEnum()) {
            return type.getEnumConstants()[0];
        } else if (type.isArray()) {
            return Array.newInstance(type.getComponentType(), 0);
        }
        Object zero = ZEROS.get(type);
        if (zero != null) {
            return zero;
        }
        Struct struct = Struct.of(type, dialect);
        return finish(struct, struct.defaults());
    }

    private static Class<?> classOf(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }
}
