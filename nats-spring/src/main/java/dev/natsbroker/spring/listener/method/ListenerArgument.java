package dev.natsbroker.spring.listener.method;

import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.messaging.handler.annotation.support.HeadersMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/**
 * How one argument of a listener method gets its value.
 *
 * @param parameter as the resolver sees it; that of the elements, if there is a container
 * @param resolver null where the listener provides the argument
 * @param container what holds the resolved values; null if the argument is the value itself
 */
record ListenerArgument(
        MethodParameter parameter,
        @Nullable HandlerMethodArgumentResolver resolver,
        @Nullable ArgumentContainer container) {

    int position() {
        return parameter.getParameterIndex();
    }

    /** The class of a value, without an {@code Optional} around it. */
    Class<?> valueType() {
        return parameter.nestedIfOptional().getNestedParameterType();
    }

    boolean isPayload() {
        return resolver instanceof ArgumentResolvers.OfPayload;
    }

    boolean isPayloadOrMessage() {
        return isPayload() || resolver instanceof ArgumentResolvers.OfMessage;
    }

    /** Whether it gets the header map of the message or batch that the method is called for. */
    boolean takesAllHeaders() {
        return container == null
                ? resolver instanceof HeadersMethodArgumentResolver || resolver instanceof ArgumentResolvers.OfMessage
                : container.shape() == ArgumentContainer.Shape.MESSAGE_OF_LIST;
    }
}
