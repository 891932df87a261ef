package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.jetstream.call.JetStreamBatchMethodHandler.ElementReader;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.Tombstones;
import io.nats.client.Message;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.support.GenericMessage;

/**
 * Creates the elements of a batch method's list argument. Client library and Spring messages are passed as is; other types are converted.
 * An empty payload becomes null if the method allows it with {@code @Payload(required
 * = false)} or {@code List<@Nullable T>}; otherwise it is what the converter reads from no bytes.
 */
final class BatchElements {
    private static final Set<Type> MAYBE_EMPTY = Set.of(byte[].class, String.class, Object.class);

    private final PayloadConverters converters;
    private final Type payloadType;
    private final boolean asMessage;
    private final boolean asOptional;
    private final boolean nullable;

    private BatchElements(MethodParameter element, PayloadConverters converters) {
        this.converters = converters;
        this.asMessage = element.getParameterType() == org.springframework.messaging.Message.class;
        this.asOptional = element.getParameterType() == Optional.class;
        ResolvableType type = ResolvableType.forType(element.getGenericParameterType());
        ResolvableType payload = asMessage || asOptional ? type.getGeneric(0) : type;
        this.payloadType = payload.resolve() == null ? Object.class : payload.getType();
        this.nullable = element.isOptional();
    }

    /**
     * A reader for the elements of the method's list of payloads or messages.
     *
     * @throws IllegalArgumentException if it has no list
     */
    static ElementReader of(ListenerMethod method, PayloadConverters converters) {
        MethodParameter element = method.batchElement();
        if (element == null || element.getParameterType() == Message.class) {
            return CopiedHeaders::mark;
        }
        BatchElements elements = new BatchElements(element, converters);
        return elements.asOptional ? message -> Optional.ofNullable(elements.read(message)) : elements::read;
    }

    /** An unreadable element fails individually, whatever the converter throws. */
    private @Nullable Object read(Message message) {
        if (isEmpty(message) && !asMessage) {
            boolean maybeEmpty = MAYBE_EMPTY.contains(payloadType);
            if (nullable
                    && (maybeEmpty
                            ? Tombstones.standsForNull(message)
                            : !Tombstones.isEventWithoutData(message, payloadType))) {
                return null;
            }
            if (!maybeEmpty && Tombstones.isOne(message)) {
                throw noPayload(message, null);
            }
        }
        try {
            Object payload = converters.read(message, payloadType);
            return asMessage
                    ? new GenericMessage<>(
                            payload, InboundMessage.ofStream(message, null).getHeaders())
                    : payload;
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
}
