package dev.natsbroker.spring.listener.method;

import jakarta.validation.ValidationException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.MethodParameter;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.BindingResult;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;
import org.springframework.validation.SmartValidator;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.ValidationAnnotationUtils;
import org.springframework.validation.beanvalidation.MethodValidationAdapter;
import org.springframework.validation.method.ParameterValidationResult;

/**
 * Checks constraints such as {@code @NotBlank} on the arguments of a method, as Spring MVC does. Loaded only if there are any, because it needs
 * Bean Validation. Thread-safe.
 */
final class ArgumentConstraints {
    private final ListenerMethod method;
    private final Method declared;
    private final List<ListenerArgument> arguments;
    private final MethodValidationAdapter validation;
    private final Class<?>[] groups;

    private ArgumentConstraints(
            ListenerMethod method, List<ListenerArgument> arguments, jakarta.validation.Validator validator) {
        this.method = method;
        this.declared = BridgeMethodResolver.findBridgedMethod(method.getMethod());
        this.arguments = arguments;
        this.validation = new MethodValidationAdapter(validator);
        this.groups = ValidationAnnotationUtils.determineValidationGroups(method.getBean(), declared);
    }

    /**
     * Warns and returns null without a provider: as in Spring MVC, the annotations then only document the method.
     *
     * @throws IllegalArgumentException if the provider refuses the annotations
     */
    static @Nullable ArgumentConstraints of(
            ListenerMethod method, List<ListenerArgument> arguments, Validator validator) {
        jakarta.validation.Validator standard = providerOf(validator);
        if (standard == null) {
            ArgumentValidation.warnOfNoProvider(method);
            return null;
        }
        try {
            standard.getConstraintsForClass(AopUtils.getTargetClass(method.getBean()));
        } catch (ValidationException e) {
            throw new IllegalArgumentException(
                    "The constraints on the arguments of " + method.getShortLogMessage() + " cannot be checked: "
                            + e.getMessage() + " Correct the annotations in its class",
                    e);
        }
        return new ArgumentConstraints(method, arguments, standard);
    }

    private static jakarta.validation.@Nullable Validator providerOf(Validator validator) {
        try {
            return validator instanceof SmartValidator smart ? smart.unwrap(jakarta.validation.Validator.class) : null;
        } catch (IllegalStateException noProvider) {
            // Spring MVC has a validator even if only the API is on the class path.
            return null;
        }
    }

    /**
     * Checks the values of a call.
     *
     * @param counts selects the violations that the message is to blame for
     * @throws InvalidMessageException for the first of those
     */
    void check(@Nullable Object[] values, Message<?> source, Predicate<ParameterValidationResult> counts) {
        validation
                .validateArguments(method.getBean(), declared, method.getMethodParameters(), values, groups)
                .getParameterValidationResults()
                .stream()
                .filter(counts)
                .findFirst()
                .ifPresent(violation -> {
                    throw failure(violation, source);
                });
    }

    private InvalidMessageException failure(ParameterValidationResult violation, Message<?> source) {
        MethodParameter parameter = violation.getMethodParameter();
        String what = method.describe(parameter, source);
        if (!arguments.get(parameter.getParameterIndex()).isPayloadOrMessage()) {
            String reason = parameter.getParameterName() + ": "
                    + violation.getResolvableErrors().get(0).getDefaultMessage();
            return new InvalidMessageException(what + ": " + reason, new IllegalArgumentException(reason));
        }
        BindingResult errors = new BeanPropertyBindingResult(violation.getArgument(), "payload");
        violation
                .getResolvableErrors()
                .forEach(error -> errors.addError(
                        error instanceof FieldError field
                                ? field
                                : new ObjectError(
                                        "payload", error.getCodes(), error.getArguments(), error.getDefaultMessage())));
        return new InvalidPayloadException(what, new MethodArgumentNotValidException(source, parameter, errors));
    }
}
