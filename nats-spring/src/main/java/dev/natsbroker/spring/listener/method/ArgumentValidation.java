package dev.natsbroker.spring.listener.method;

import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.validation.Validator;

/** Validates what a method gets from one message, so that in a batch only that message fails. Thread-safe. */
final class ArgumentValidation {
    private static final Logger log = LoggerFactory.getLogger(ArgumentValidation.class);

    private final ListenerMethod method;
    private final List<ListenerArgument> arguments;
    private final @Nullable KotlinFunction kotlin;

    /** By position. */
    private final @Nullable PayloadValidation[] payloads;

    private final @Nullable ArgumentConstraints constraints;

    private ArgumentValidation(
            ListenerMethod method,
            List<ListenerArgument> arguments,
            @Nullable KotlinFunction kotlin,
            Validator validator,
            @Nullable ArgumentConstraints constraints) {
        this.method = method;
        this.arguments = arguments;
        this.kotlin = kotlin;
        this.payloads = new PayloadValidation[arguments.size()];
        arguments.forEach(argument -> payloads[argument.position()] = PayloadValidation.of(argument, validator));
        this.constraints = constraints;
    }

    /** Returns null if there is nothing to validate, or nothing to validate with. */
    static @Nullable ArgumentValidation of(
            ListenerMethod method,
            List<ListenerArgument> arguments,
            @Nullable KotlinFunction kotlin,
            @Nullable Validator validator) {
        boolean hasConstraints = arguments.stream().anyMatch(each -> ValidAnnotations.hasConstraint(each.parameter()));
        if (!hasConstraints
                && arguments.stream().allMatch(each -> ValidAnnotations.groupsOf(each.parameter()) == null)) {
            return null;
        }
        if (validator == null) {
            warnOfNoProvider(method);
            return null;
        }
        ArgumentConstraints constraints = hasConstraints ? ArgumentConstraints.of(method, arguments, validator) : null;
        return new ArgumentValidation(method, arguments, kotlin, validator, constraints);
    }

    static void warnOfNoProvider(ListenerMethod method) {
        log.warn(
                "The annotations on the arguments of {} are not checked; add a Bean Validation provider such as Hibernate Validator",
                method.getShortLogMessage());
    }

    /** Checks the value of an argument with {@code @Valid}, before it is put into its container. */
    void checkPayload(ListenerArgument argument, @Nullable Object value, Message<?> source) {
        PayloadValidation validation = payloads[argument.position()];
        if (validation == null) {
            return;
        }
        try {
            validation.check(value, source);
        } catch (MethodArgumentNotValidException e) {
            throw new InvalidPayloadException(method.describe(argument.parameter(), source), e);
        } catch (RuntimeException e) {
            throw new InvalidMessageException(method.describe(argument.parameter(), source) + ": " + e.getMessage(), e);
        }
    }

    /** Checks the constraints on the arguments of a call for one message. */
    void checkCall(@Nullable Object[] values, Message<?> source) {
        if (constraints == null) {
            return;
        }
        @Nullable Object[] asPassed = values.clone();
        if (kotlin != null) {
            kotlin.unbox(asPassed);
        }
        constraints.check(asPassed, source, violation -> {
            int position = violation.getMethodParameter().getParameterIndex();
            return values[position] != null || kotlin == null || !kotlin.hasDefault(position);
        });
    }

    /** Checks what one message adds to the lists of a batch. A constraint on a whole list says nothing about a message. */
    void checkElements(Function<ListenerArgument, @Nullable Object> elements, Message<?> source) {
        @Nullable Object[] values = new Object[method.getMethodParameters().length];
        for (ListenerArgument argument : arguments) {
            ArgumentContainer container = argument.container();
            if (container != null) {
                Object element = elements.apply(argument);
                checkPayload(argument, element, source);
                if (constraints != null) {
                    values[argument.position()] = container.create(Collections.singletonList(element), source);
                }
            }
        }
        if (constraints != null) {
            constraints.check(values, source, violation -> violation.getContainer() != null);
        }
    }
}
