package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.listener.method.MessageSignature.HeaderArgument;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/** Derives the signature of a method from the resolvers that were chosen for its arguments. */
final class MessageSignatures {

    private MessageSignatures() {}

    /**
     * @param result without its asynchronous wrapper; null for none
     */
    static MessageSignature of(
            ListenerMethod method, List<ListenerArgument> arguments, @Nullable ResolvableType result) {
        ResolvableType payload = null;
        List<HeaderArgument> headers = new ArrayList<>();
        for (ListenerArgument argument : arguments) {
            MethodParameter parameter = argument.parameter();
            Header header = parameter.getParameterAnnotation(Header.class);
            if (header != null) {
                headers.add(headerOf(header, parameter));
            } else if (payload == null) {
                payload = payloadOf(ResolvableType.forMethodParameter(parameter), argument.resolver());
            }
        }
        return new MessageSignature(unwrap(payload, method), List.copyOf(headers), unwrap(result, method));
    }

    private static HeaderArgument headerOf(Header header, MethodParameter parameter) {
        return new HeaderArgument(
                header.name().isEmpty() ? String.valueOf(parameter.getParameterName()) : header.name(),
                header.required()
                        && !parameter.isOptional()
                        && header.defaultValue().equals(ValueConstants.DEFAULT_NONE));
    }

    private static @Nullable ResolvableType payloadOf(
            ResolvableType argument, @Nullable HandlerMethodArgumentResolver resolver) {
        if (resolver == null) {
            // Of the provided arguments, a bucket's entry holds a payload.
            return argument.hasGenerics() ? argument.getGeneric(0) : null;
        }
        return resolver instanceof ArgumentResolvers.OfPayload || resolver instanceof ArgumentResolvers.OfMessage
                ? argument
                : null;
    }

    private static @Nullable Type unwrap(@Nullable ResolvableType type, ListenerMethod method) {
        if (type == null) {
            return null;
        }
        Class<?> raw = type.resolve();
        if (raw == null) {
            return Object.class;
        }
        if (raw == Optional.class || Message.class.isAssignableFrom(raw)) {
            return unwrap(type.getGeneric(0), method);
        }
        return type.hasGenerics() ? GenericTypeResolver.resolveType(type.getType(), method.getBeanType()) : raw;
    }
}
