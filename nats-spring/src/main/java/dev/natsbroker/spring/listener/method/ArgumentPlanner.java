package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.listener.method.ArgumentContainer.Shape;
import java.lang.reflect.AnnotatedArrayType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.util.Assert;

/**
 * Chooses how the arguments of a method get their values.
 *
 * @param custom the application's resolvers, which take precedence
 * @param builtIn ends with the resolver of payloads, which takes any parameter
 * @param providedTypes what the listener passes with each call; {@code List} makes it a batch method
 * @param kotlin null for a method in Java
 */
record ArgumentPlanner(
        List<HandlerMethodArgumentResolver> custom,
        List<HandlerMethodArgumentResolver> builtIn,
        Set<Class<?>> providedTypes,
        @Nullable KotlinFunction kotlin) {

    boolean isBatch() {
        return providedTypes.contains(List.class);
    }

    ListenerArgument plan(MethodParameter compiled) {
        boolean provided = providedTypes.contains(compiled.getParameterType());
        if (provided && compiled.getParameterType() != List.class) {
            return new ListenerArgument(compiled, null, null);
        }
        MethodParameter declared = kotlin == null ? compiled : kotlin.declared(compiled);
        for (MethodParameter parameter : List.of(compiled, declared)) {
            HandlerMethodArgumentResolver resolver = provided ? null : resolverOf(parameter, custom);
            if (resolver != null) {
                return new ListenerArgument(parameter, resolver, null);
            }
        }
        return planBuiltIn(declared);
    }

    private ListenerArgument planBuiltIn(MethodParameter parameter) {
        ArgumentContainer container = ArgumentContainer.of(parameter);
        if (container == null || !(isBatch() ? container.holdsSeveral() : container.shape() == Shape.REACTIVE)) {
            return new ListenerArgument(parameter, resolverOf(parameter, builtIn), null);
        }
        boolean optional =
                isBatch() ? container.canHoldNull() && allowsNull(parameter, container) : parameter.isOptional();
        MethodParameter element = new DeclaredParameter(parameter, container.elementType(), optional);
        return new ListenerArgument(element, resolverOf(element, builtIn), container);
    }

    private static @Nullable HandlerMethodArgumentResolver resolverOf(
            MethodParameter parameter, List<HandlerMethodArgumentResolver> candidates) {
        return candidates.stream()
                .filter(candidate -> candidate.supportsParameter(parameter))
                .findFirst()
                .orElse(null);
    }

    private boolean allowsNull(MethodParameter list, ArgumentContainer container) {
        Payload payload = list.getParameterAnnotation(Payload.class);
        if (payload != null && !payload.required()) {
            return true;
        }
        int depth = container.shape() == Shape.MESSAGE_OF_LIST ? 2 : 1;
        if (kotlin != null) {
            return kotlin.hasNullableElements(list.getParameterIndex(), depth);
        }
        // As in spring-kafka, a message without the header has null in its place.
        return list.hasParameterAnnotation(Header.class)
                || isNullable(list.getParameter().getAnnotatedType(), depth);
    }

    private static boolean isNullable(AnnotatedType type, int depth) {
        if (depth == 0) {
            return Stream.of(type.getAnnotations())
                    .anyMatch(annotation ->
                            annotation.annotationType().getSimpleName().equals("Nullable"));
        }
        if (type instanceof AnnotatedArrayType array) {
            return isNullable(array.getAnnotatedGenericComponentType(), depth - 1);
        }
        return type instanceof AnnotatedParameterizedType generic
                && isNullable(generic.getAnnotatedActualTypeArguments()[0], depth - 1);
    }

    /**
     * The position of the argument that takes the payloads or messages of a batch; -1 if there is none.
     *
     * @throws IllegalArgumentException if that is a set
     */
    int positionOfElements(List<ListenerArgument> arguments) {
        for (ListenerArgument argument : arguments) {
            ArgumentContainer container = argument.container();
            if (isBatch()
                    && container != null
                    && (argument.isPayloadOrMessage() || argument.valueType() == io.nats.client.Message.class)) {
                Assert.isTrue(
                        container.shape() != Shape.SET,
                        () -> "Batch listener " + argument.parameter().getMethod()
                                + " needs an argument of type List: a Set would drop messages with equal payloads");
                return argument.position();
            }
        }
        return -1;
    }
}
