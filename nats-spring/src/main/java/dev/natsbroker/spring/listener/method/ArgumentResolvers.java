package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.Sender;
import dev.natsbroker.spring.support.BatchValues;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.Tombstones;
import dev.natsbroker.spring.support.converter.ValueClass;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.support.HeaderMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.MessageMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.PayloadMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/** Spring's argument resolvers, adapted to NATS. Thread-safe. */
final class ArgumentResolvers {
    private ArgumentResolvers() {}

    /** {@code @Header}: a list or array gets all values of a header, and a missing header throws a dedicated exception. */
    static final class OfHeader extends HeaderMethodArgumentResolver {
        private final ConversionService conversion;

        OfHeader(ConversionService conversion, @Nullable ConfigurableBeanFactory beanFactory) {
            super(conversion, beanFactory);
            this.conversion = conversion;
        }

        /** Spring converts nothing if the value is a list already, whatever its elements are. */
        @Override
        public @Nullable Object resolveArgument(MethodParameter parameter, Message<?> message) throws Exception {
            Object value = super.resolveArgument(parameter, message);
            boolean unconverted = value instanceof List<?> values
                    && !values.isEmpty()
                    && values.get(0) instanceof String
                    && parameter.nested().getNestedParameterType() != String.class;
            return unconverted ? conversion.convert(value, new TypeDescriptor(parameter)) : value;
        }

        @Override
        protected @Nullable Object resolveArgumentInternal(MethodParameter parameter, Message<?> message, String name)
                throws Exception {
            Object value = super.resolveArgumentInternal(parameter, message, name);
            if (value instanceof BatchValues) {
                return null; // the argument has no room for a value of each message
            }
            if (value instanceof String text && PublishInstructions.staysBehind(name)) {
                value = new String(text.toCharArray()); // a listener that sends this value on does so on purpose
            }
            Class<?> type = parameter.nestedIfOptional().getNestedParameterType();
            boolean several = Collection.class.isAssignableFrom(type) || (type.isArray() && type != byte[].class);
            // Otherwise a single value would be split at its commas.
            return several && value instanceof String text ? List.of(text) : value;
        }

        @Override
        protected void handleMissingValue(String headerName, MethodParameter parameter, Message<?> message) {
            throw new MissingHeaderException(
                    "Header '" + headerName + "' is missing in the message on " + ListenerMethod.subjectOf(message)
                            + "; send it, or make the argument optional by @Header(required = false)",
                    headerName);
        }
    }

    /**
     * {@code @Payload}: passes bytes through. An empty payload is null for an optional argument, unless it is an empty text. For a required
     * one it is what the converter reads from no bytes, unless the message is a tombstone.
     */
    static final class OfPayload extends PayloadMethodArgumentResolver {
        private final SmartMessageConverter converter;

        OfPayload(SmartMessageConverter converter) {
            super(converter, null, true);
            this.converter = converter;
        }

        @Override
        public @Nullable Object resolveArgument(MethodParameter parameter, Message<?> message) throws Exception {
            if (!(message.getPayload() instanceof byte[] bytes)) {
                return super.resolveArgument(parameter, message);
            }
            if (bytes.length == 0) {
                return resolveEmpty(parameter, message);
            }
            return parameter.getParameterType() == byte[].class ? bytes : super.resolveArgument(parameter, message);
        }

        private @Nullable Object resolveEmpty(MethodParameter parameter, Message<?> message) throws Exception {
            Class<?> type = parameter.getParameterType();
            if (isEventWithoutData(parameter, message) && !isRequired(parameter)) {
                Object event = converter.fromMessage(message, type, parameter);
                return type == Optional.class ? Optional.ofNullable(event) : event;
            }
            boolean isText = type.isAssignableFrom(String.class);
            if ((isText || type == byte[].class || ValueClass.of(type) != null)
                    && hasNoValue(message)
                    && takesNull(parameter)) {
                return null;
            }
            if (type == byte[].class || (isText && type != Object.class)) {
                return isText ? "" : message.getPayload();
            }
            Object value = isRequired(parameter) && !isTombstone(message) ? readEmpty(parameter, message) : null;
            // Spring's resolver returns an empty Optional, or reports that the payload must not be empty.
            return value != null || takesNull(parameter) ? value : super.resolveArgument(parameter, message);
        }

        private @Nullable Object readEmpty(MethodParameter parameter, Message<?> message) {
            try {
                return converter.fromMessage(message, resolveTargetClass(parameter, message), parameter);
            } catch (PayloadConversionException noValue) {
                return null;
            }
        }

        /** A Kotlin function refuses null unless its type allows it, whatever the annotation says. */
        private static boolean takesNull(MethodParameter parameter) {
            return parameter.getParameterType() != Optional.class
                    && (parameter.isOptional()
                            || (!isRequired(parameter) && !KotlinDetector.isKotlinType(parameter.getDeclaringClass())));
        }

        private static boolean hasNoValue(Message<?> message) {
            return message instanceof InboundMessage view
                    ? Tombstones.standsForNull(view.getNativeMessage())
                    : isTombstone(message);
        }

        private static boolean isRequired(MethodParameter parameter) {
            Payload annotation = parameter.getParameterAnnotation(Payload.class);
            return parameter.getParameterType() != Optional.class && (annotation == null || annotation.required());
        }

        private static boolean isEventWithoutData(MethodParameter parameter, Message<?> message) {
            return message instanceof ListenerMessage view
                    && Tombstones.isEventWithoutData(
                            view.getNativeMessage(),
                            parameter.nestedIfOptional().getNestedParameterType());
        }

        private static boolean isTombstone(Message<?> message) {
            return message instanceof ListenerMessage view && view.isTombstone();
        }
    }

    /** Spring's {@code Message<T>}; the converter reports the error for an empty payload. */
    static final class OfMessage extends MessageMethodArgumentResolver {
        OfMessage(MessageConverter converter) {
            super(converter);
        }

        @Override
        protected boolean isEmptyPayload(@Nullable Object payload) {
            return payload == null;
        }
    }

    /** The client library's own types: the message, its headers, the connection it came from. */
    static final class OfNative implements HandlerMethodArgumentResolver {
        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            Class<?> type = parameter.getParameterType();
            return type == io.nats.client.Message.class || type == Headers.class || type == Connection.class;
        }

        @Override
        public @Nullable Object resolveArgument(MethodParameter parameter, Message<?> message) {
            io.nats.client.Message received = message instanceof ListenerMessage view ? view.getNativeMessage() : null;
            Class<?> type = parameter.getParameterType();
            if (received == null) {
                throw new InvalidMessageException(
                        "There is no single NATS message for an argument of type " + type.getName(), null);
            }
            CopiedHeaders.mark(received);
            if (type == Headers.class) {
                Headers headers = received.getHeaders();
                return headers == null ? new Headers() : headers;
            }
            return type == Connection.class ? received.getConnection() : received;
        }
    }

    /** The {@link Sender}, which is required unless the argument is nullable or an {@code Optional}. */
    static final class OfSender implements HandlerMethodArgumentResolver {
        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            return parameter.nestedIfOptional().getNestedParameterType() == Sender.class;
        }

        @Override
        public @Nullable Object resolveArgument(MethodParameter parameter, Message<?> message) {
            io.nats.client.Message received = message instanceof ListenerMessage view ? view.getNativeMessage() : null;
            Sender sender = received == null ? null : Sender.of(received);
            if (sender == null && !parameter.isOptional()) {
                throw new MissingHeaderException(
                        "The message on " + ListenerMethod.subjectOf(message)
                                + " has no sender; add its subject to verified_sender of the account, or make the argument optional",
                        NatsHeaders.REQUEST_INFO);
            }
            return parameter.getParameterType() == Optional.class ? Optional.ofNullable(sender) : sender;
        }
    }
}
