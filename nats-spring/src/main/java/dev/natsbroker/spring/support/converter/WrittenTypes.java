package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reduces a declared type to the arguments that give a type id. The other values are best written by their own classes: for a key that is
 * declared as an interface, Jackson would ignore the {@code @JsonValue} of its class, and write {@code toString()}. Thread-safe.
 */
final class WrittenTypes {
    private final JsonMapper mapper;
    private final Map<Type, JavaType> known = new ConcurrentHashMap<>();

    WrittenTypes(JsonMapper mapper) {
        this.mapper = mapper;
    }

    JavaType of(Type declared) {
        return known.computeIfAbsent(declared, type -> reduce(mapper.constructType(type)));
    }

    private JavaType reduce(JavaType type) {
        JavaType any = mapper.constructType(Object.class);
        // With default typing, it is an Object that gets an id.
        if (mapper.serializationConfig().getDefaultTyper(any) != null) {
            return type;
        }
        if (type.getBindings().isEmpty()) {
            return hasTypeId(type) ? type : any;
        }
        JavaType[] arguments = type.getBindings().getTypeParameters().stream()
                .map(this::reduce)
                .toArray(JavaType[]::new);
        return mapper.getTypeFactory().constructParametricType(type.getRawClass(), arguments);
    }

    private boolean hasTypeId(JavaType type) {
        SerializationConfig config = mapper.serializationConfig();
        AnnotatedClass annotated =
                config.classIntrospectorInstance().forOperation(config).introspectClassAnnotations(type);
        return config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, annotated) != null
                || config.getAnnotationIntrospector().findTypeResolverBuilder(config, annotated) != null;
    }
}
