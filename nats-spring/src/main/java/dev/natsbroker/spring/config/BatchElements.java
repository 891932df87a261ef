package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.jetstream.JetStreamBatchMethodHandler.ElementReader;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.Tombstones;
import io.nats.client.Message;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/**
 * Creates the elements of a batch method's list argument. Client library and Spring messages are passed as is; other types are converted, and
 * validated if the list is annotated with {@code @Valid}. An empty payload becomes null if the method allows it with {@code @Payload(required
 * = false)} or {@code List<@Nullable T>}; otherwise it is what the converter reads from no bytes.
 */
final class BatchElements {
    private static final Set<Type> MAYBE_EMPTY = Set.of(byte[].class, String.class, Object.class);

    private final PayloadConverters converters;
    private final Type payloadType;
    private final boolean asMessage;
    private final boolean nullable;
    private final @Nullable Validator validator;

    private BatchElements(
            PayloadConverters converters,
            Type payloadType,
            boolean asMessage,
            boolean nullable,
            @Nullable Validator validator) {
        this.converters = converters;
        this.payloadType = payloadType;
        this.asMessage = asMessage;
        this.nullable = nullable;
        this.validator = validator;
    }

    /**
     * A reader for the elements of the method's argument of type {@code List}.
     *
     * @throws IllegalArgumentException if it has none
     */
    static ElementReader of(Method method, PayloadConverters converters, @Nullable Validator validator) {
        for (int i = 0; i < method.getParameterCount(); i++) {
            ResolvableType parameter = ResolvableType.forMethodParameter(method, i);
            if (parameter.resolve() == List.class) {
                ResolvableType element = parameter.getGeneric(0);
                if (element.resolve(Object.class) == Message.class) {
                    return CopiedHeaders::mark;
                }
                boolean asMessage = element.resolve(Object.class) == org.springframework.messaging.Message.class;
                ResolvableType payload = asMessage ? element.getGeneric(0) : element;
                Parameter list = method.getParameters()[i];
                boolean valid = Arrays.stream(list.getAnnotations()).anyMatch(BatchElements::isValidation);
                Type type = payload.resolve() == null ? Object.class : payload.getType();
                return new BatchElements(converters, type, asMessage, mayHoldNull(list), valid ? validator : null)
                        ::read;
            }
        }
        throw new IllegalArgumentException("Batch listener " + method + " needs an argument of type List");
    }

    private static boolean mayHoldNull(Parameter list) {
        Payload payload = AnnotatedElementUtils.findMergedAnnotation(list, Payload.class);
        return (payload != null && !payload.required())
                || (list.getAnnotatedType() instanceof AnnotatedParameterizedType type
                        && Arrays.stream(type.getAnnotatedActualTypeArguments()[0].getAnnotations())
                                .anyMatch(annotation -> annotation
                                        .annotationType()
                                        .getSimpleName()
                                        .equals("Nullable")));
    }

    private static boolean isValidation(Annotation annotation) {
        return ValidationAnnotationUtils.determineValidationHints(annotation) != null;
    }

    /** An unreadable element fails individually, whatever the converter or validator throws. */
    private @Nullable Object read(Message message) {
        if (isEmpty(message) && !asMessage && !MAYBE_EMPTY.contains(payloadType)) {
            if (nullable && !Tombstones.isEventWithoutData(message, payloadType)) {
                return null;
            }
            if (Tombstones.isOne(message)) {
                throw noPayload(message, null);
            }
        }
        try {
            Object payload = converters.read(message, payloadType);
            if (validator != null) {
                validate(validator, payload, message);
            }
            return asMessage ? new GenericMessage<>(payload, new InboundMessage(message, null).getHeaders()) : payload;
        } catch (InvalidMessageException e) {
            throw e;
        } catch (RuntimeException e) {
            if (isEmpty(message) && !asMessage) {
                throw noPayload(message, e);
            }
            throw new InvalidMessageException(
                    "Message on '" + message.getSubject() + "' cannot be an element of a batch: " + e.getMessage(), e);
        }
    }

    private static InvalidMessageException noPayload(Message message, @Nullable Throwable cause) {
        return new InvalidMessageException(
                "Message on '" + message.getSubject()
                        + "' has no payload; to have null in the batch for it, annotate the"
                        + " list with @Payload(required = false)",
                cause);
    }

    private static boolean isEmpty(Message message) {
        byte[] payload = message.getData();
        return payload == null || payload.length == 0;
    }

    private static void validate(Validator validator, Object payload, Message message) {
        BeanPropertyBindingResult errors = new BeanPropertyBindingResult(payload, "payload");
        validator.validate(payload, errors);
        if (errors.hasErrors()) {
            throw new InvalidMessageException(
                    "Message on '" + message.getSubject() + "' is not valid: " + errors.getAllErrors(), null);
        }
    }
}
