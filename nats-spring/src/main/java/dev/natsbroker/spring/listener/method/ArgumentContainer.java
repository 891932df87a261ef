package dev.natsbroker.spring.listener.method;

import java.lang.reflect.Array;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;

/**
 * The type of an argument that holds what is read from messages, such as a list, an array or a {@code Flux}.
 *
 * @param elementType what it holds
 * @param adapter for a reactive type
 */
record ArgumentContainer(
        Shape shape, Type elementType, @Nullable ReactiveAdapter adapter) {
    enum Shape {
        LIST,
        SET,
        ARRAY,
        MESSAGE_OF_LIST,
        REACTIVE
    }

    /** Returns null if the parameter takes a single value. */
    static @Nullable ArgumentContainer of(MethodParameter parameter) {
        ResolvableType type = ResolvableType.forMethodParameter(parameter);
        Class<?> raw = type.toClass();
        if (raw.isArray() && raw != byte[].class) {
            return new ArgumentContainer(Shape.ARRAY, GenericTypes.resolve(type.getComponentType()), null);
        }
        if (isList(raw) || raw == Set.class) {
            return new ArgumentContainer(
                    raw == Set.class ? Shape.SET : Shape.LIST, GenericTypes.resolve(type.getGeneric(0)), null);
        }
        if (raw == Message.class && isList(type.getGeneric(0).toClass())) {
            return new ArgumentContainer(Shape.MESSAGE_OF_LIST, GenericTypes.resolve(type.getGeneric(0, 0)), null);
        }
        ReactiveAdapter adapter = ReactiveTypes.adapterOf(raw);
        return adapter == null
                ? null
                : new ArgumentContainer(Shape.REACTIVE, GenericTypes.resolve(type.getGeneric(0)), adapter);
    }

    private static boolean isList(Class<?> type) {
        return Iterable.class.isAssignableFrom(type) && type.isAssignableFrom(ArrayList.class);
    }

    boolean holdsSeveral() {
        return adapter == null || adapter.isMultiValue();
    }

    boolean canHoldNull() {
        return shape != Shape.REACTIVE && !(elementType instanceof Class<?> type && type.isPrimitive());
    }

    /** The argument with these values, which were read from {@code source}. */
    Object create(List<?> values, Message<?> source) {
        return switch (shape) {
            case LIST -> values;
            case SET -> new LinkedHashSet<>(values);
            case ARRAY -> toArray(values);
            case MESSAGE_OF_LIST -> new GenericMessage<>(values, source.getHeaders());
            case REACTIVE -> ReactiveTypes.of(Objects.requireNonNull(adapter), values);
        };
    }

    private Object toArray(List<?> values) {
        Object array = Array.newInstance(ResolvableType.forType(elementType).toClass(), values.size());
        for (int i = 0; i < values.size(); i++) {
            Array.set(array, i, values.get(i));
        }
        return array;
    }
}
