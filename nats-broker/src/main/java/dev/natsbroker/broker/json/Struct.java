package dev.natsbroker.broker.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of a record or a {@link JsonStruct}, found once by reflection. Immutable. */
final class Struct {

    /** The classes of others may rely on the annotations and conventions of their JSON library. */
    private static final String ENGINE = Struct.class.getPackageName().replace(".json", ".");

    private static final Cache OF_GO = new Cache(Dialect.GO);
    private static final Cache OF_JAVA = new Cache(Dialect.JAVA);

    final Member[] members;

    private final Class<?> type;
    private final Constructor<?> constructor;

    /** The names of inlined members lead to the member that holds them. */
    private final Map<String, Member> byName = new LinkedHashMap<>();

    private Struct(Class<?> type, Dialect dialect) throws ReflectiveOperationException {
        List<Field> fields = fieldsOf(type);
        this.type = type;
        this.members = new Member[fields.size()];
        Class<?>[] parameters = new Class<?>[members.length];
        for (int i = 0; i < members.length; i++) {
            members[i] = new Member(i, fields.get(i), dialect);
            parameters[i] = members[i].rawType;
            register(members[i], dialect);
        }
        this.constructor = type.isRecord() ? type.getDeclaredConstructor(parameters) : type.getDeclaredConstructor();
        constructor.setAccessible(true);
    }

    static boolean isOne(Class<?> type) {
        return type.getName().startsWith(ENGINE) && (type.isRecord() || type.isAnnotationPresent(JsonStruct.class));
    }

    static Struct of(Class<?> type, Dialect dialect) {
        return (dialect == Dialect.GO ? OF_GO : OF_JAVA).get(type);
    }

    /** Only the components of a record have a defined order. */
    private static List<Field> fieldsOf(Class<?> type) throws NoSuchFieldException {
        List<Field> fields = new ArrayList<>();
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                fields.add(type.getDeclaredField(component.getName()));
            }
        } else {
            Arrays.stream(type.getDeclaredFields())
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(fields::add);
        }
        return fields;
    }

    private void register(Member member, Dialect dialect) {
        if (!member.isInline) {
            byName.putIfAbsent(member.name, member);
        } else if (isOne(member.rawType)) {
            for (String name : of(member.rawType, dialect).byName.keySet()) {
                byName.putIfAbsent(name, member);
            }
        }
    }

    Map<String, Member> byName() {
        return byName;
    }

    /** The values of the members before anything is read; null for those without a default. */
    @Nullable
    Object[] defaults() {
        @Nullable Object[] values = new @Nullable Object[members.length];
        if (!type.isRecord()) {
            Object initial = create(new @Nullable Object[0]);
            for (Member member : members) {
                values[member.index] = member.get(initial);
            }
        }
        return values;
    }

    /** @throws GoJsonException if the constructor rejects the values */
    Object create(@Nullable Object[] values) {
        try {
            if (type.isRecord()) {
                return constructor.newInstance(values);
            }
            Object instance = constructor.newInstance();
            for (int i = 0; i < values.length; i++) {
                members[i].set(instance, values[i]);
            }
            return instance;
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new GoJsonException("json: not a valid " + type.getSimpleName() + ": " + e.getCause());
        }
    }

    private static final class Cache extends ClassValue<Struct> {

        private final Dialect dialect;

        Cache(Dialect dialect) {
            this.dialect = dialect;
        }

        @Override
        protected Struct computeValue(Class<?> type) {
            if (!isOne(type)) {
                throw new IllegalArgumentException(type.getName() + " has no form in JSON: make it a record");
            }
            try {
                return new Struct(type, dialect);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(type.getName() + " needs a constructor without parameters", e);
            }
        }
    }
}
