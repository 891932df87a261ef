package dev.natsbroker.spring.listener.method;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.BindingResult;
import org.springframework.validation.SmartValidator;
import org.springframework.validation.Validator;

/** Validates the payload of an argument with {@code @Valid}, and the elements of a payload that is a collection, an array or a map. Thread-safe. */
final class PayloadValidation {
    private final Validator validator;
    private final MethodParameter parameter;
    private final Object[] groups;

    private PayloadValidation(Validator validator, MethodParameter parameter, Object[] groups) {
        this.validator = validator;
        this.parameter = parameter;
        this.groups = groups;
    }

    /** Returns null unless the argument takes a payload, and asks for validation. */
    static @Nullable PayloadValidation of(ListenerArgument argument, Validator validator) {
        Object[] groups = argument.isPayloadOrMessage() ? ValidAnnotations.groupsOf(argument.parameter()) : null;
        return groups == null ? null : new PayloadValidation(validator, argument.parameter(), groups);
    }

    /** @param value the payload, or a Spring message or an {@code Optional} with it */
    void check(@Nullable Object value, Message<?> source) {
        if (value instanceof Message<?> message) {
            check(message.getPayload(), source);
        } else if (value instanceof Optional<?> optional) {
            check(optional.orElse(null), source);
        } else if (value != null && !(value instanceof byte[])) {
            boolean hasElements = checkElements(value, source);
            // A validator of the application may know only the elements, or only their container.
            if (!hasElements || validator.supports(value.getClass())) {
                validate(value, source);
            }
        }
    }

    /** Returns whether it is a container. */
    private boolean checkElements(Object value, Message<?> source) {
        Collection<?> elements = elementsOf(value);
        if (elements == null) {
            return false;
        }
        for (Object each : elements) {
            Object element = each instanceof Optional<?> optional ? optional.orElse(null) : each;
            if (element != null && !checkElements(element, source) && validator.supports(element.getClass())) {
                validate(element, source);
            }
        }
        return true;
    }

    private static @Nullable Collection<?> elementsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values();
        }
        if (value instanceof Object[] array) {
            return Arrays.asList(array);
        }
        return value instanceof Collection<?> collection ? collection : null;
    }

    private void validate(Object value, Message<?> source) {
        BindingResult errors = new BeanPropertyBindingResult(value, "payload");
        if (groups.length > 0 && validator instanceof SmartValidator smart) {
            smart.validate(value, errors, groups);
        } else {
            validator.validate(value, errors);
        }
        if (errors.hasErrors()) {
            throw new MethodArgumentNotValidException(source, parameter, errors);
        }
    }
}
