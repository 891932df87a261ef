package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.handler.annotation.support.DestinationVariableMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.HeadersMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/**
 * Creates {@link ListenerMethod}s with the converters, the validator and the argument resolvers of an application. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerMethodFactory {
    private final List<HandlerMethodArgumentResolver> resolvers;
    private final List<HandlerMethodArgumentResolver> custom;
    private final PayloadConverters converters;
    private final @Nullable Validator validator;

    /**
     * Creates a factory.
     *
     * @param converters read payloads
     * @param conversion converts headers and subject tokens to argument types
     * @param validator validates arguments with {@code @Valid}, {@code @Validated} or constraints; null disables validation
     * @param first resolvers that take precedence over the built-in ones
     * @param beanFactory resolves <code>${…}</code> in the default values of {@code @Header}; null leaves them unresolved
     */
    public ListenerMethodFactory(
            PayloadConverters converters,
            ConversionService conversion,
            @Nullable Validator validator,
            List<? extends HandlerMethodArgumentResolver> first,
            @Nullable ConfigurableBeanFactory beanFactory) {
        PayloadMessageConverter converter = new PayloadMessageConverter(converters);
        List<HandlerMethodArgumentResolver> all = new ArrayList<>();
        ConversionService ofArguments = new ArgumentConversion(conversion);
        all.add(new ArgumentResolvers.OfHeader(ofArguments, beanFactory));
        all.add(new HeadersMethodArgumentResolver());
        all.add(new DestinationVariableMethodArgumentResolver(ofArguments));
        all.add(new ArgumentResolvers.OfNative());
        all.add(new ArgumentResolvers.OfSender());
        all.add(new ArgumentResolvers.OfMessage(converter));
        all.add(new ArgumentResolvers.OfPayload(converter));
        this.resolvers = List.copyOf(all);
        this.custom = List.copyOf(first);
        this.converters = converters;
        this.validator = validator;
    }

    /**
     * Creates a listener method for the given bean and method.
     *
     * @param method can be invoked on the bean, which may be a proxy
     * @param providedTypes types of arguments that the container passes to {@code invoke} with each call, e.g. an acknowledgement
     * @throws IllegalStateException if an argument cannot be resolved or validated
     */
    public ListenerMethod create(Object bean, Method method, Class<?>... providedTypes) {
        if (validator == null && asksForValidation(method)) {
            throw new IllegalStateException("Method " + method + " has @Valid arguments, but there is no validator;"
                    + " add a Bean Validation provider such as Hibernate Validator, or a bean of type Validator");
        }
        KotlinFunction kotlin = KotlinFunctions.find(BridgeMethodResolver.findBridgedMethod(method));
        return new ListenerMethod(
                bean,
                method,
                new ArgumentPlanner(custom, resolvers, Set.of(providedTypes), kotlin),
                converters,
                validator);
    }

    private static boolean asksForValidation(Method method) {
        for (Annotation[] ofParameter : method.getParameterAnnotations()) {
            for (Annotation annotation : ofParameter) {
                if (ValidationAnnotationUtils.determineValidationHints(annotation) != null) {
                    return true;
                }
            }
        }
        return false;
    }
}
