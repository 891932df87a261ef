package dev.natsbroker.spring.listener.method;

import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.springframework.core.ResolvableType;

/**
 * Gives converters types that can be understood without the method that declares them.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class GenericTypes {
    private GenericTypes() {}

    /** The type without the variables of a generic class, and without the wildcards that Kotlin adds. */
    public static Type resolve(ResolvableType type) {
        return resolve(type, Set.of());
    }

    /** The bound of a variable may name it again, so a type that is among the {@code enclosing} ones stays raw. */
    private static Type resolve(ResolvableType type, Set<Type> enclosing) {
        Set<Type> seen = new HashSet<>(enclosing);
        if (!type.hasGenerics() || type.getType() instanceof Class || !seen.add(type.getType())) {
            return type.toClass();
        }
        ResolvableType[] generics = Stream.of(type.getGenerics())
                .map(generic -> ResolvableType.forType(resolve(generic, seen)))
                .toArray(ResolvableType[]::new);
        return ResolvableType.forClassWithGenerics(type.toClass(), generics).getType();
    }
}
