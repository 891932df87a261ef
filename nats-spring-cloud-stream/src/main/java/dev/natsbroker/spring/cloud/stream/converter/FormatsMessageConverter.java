package dev.natsbroker.spring.cloud.stream.converter;

import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.support.converter.CloudEventHeaders;
import dev.natsbroker.spring.support.converter.MediaTypes;
import dev.natsbroker.spring.support.converter.Payload;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.support.converter.PayloadFormats;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.function.context.config.MessageConverterHelper;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.function.SingletonSupplier;

/**
 * Converts Protobuf messages, Avro records and CloudEvents for Spring Cloud Function with the application's {@link PayloadConverters}, so that
 * bindings send and read what templates and listeners do. It also converts {@linkplain OtherCharsets text that is not
 * UTF-8}, and leaves the rest to the converters after it. Thread-safe.
 */
public final class FormatsMessageConverter implements SmartMessageConverter, MessageConverterHelper {
    private final SingletonSupplier<PayloadConverters> converters;

    /** Creates a converter that asks for the application's converters when it first needs them. */
    public FormatsMessageConverter(Supplier<PayloadConverters> converters) {
        this.converters = SingletonSupplier.of(converters);
    }

    @Override
    public @Nullable Object fromMessage(Message<?> message, Class<?> type, @Nullable Object conversionHint) {
        return read(
                message,
                type,
                conversionHint instanceof ParameterizedType hint && hint.getRawType() == type ? hint : type);
    }

    @Override
    public @Nullable Object fromMessage(Message<?> message, Class<?> type) {
        return read(message, type, type);
    }

    private @Nullable Object read(Message<?> message, Class<?> type, Type generic) {
        UnpackedData.note(message);
        boolean hasFormat = PayloadFormats.hasFormat(type);
        Payload payload = hasFormat ? ReceivedPayloads.of(message) : OtherCharsets.payloadOf(message, type);
        if (payload == null) {
            return null;
        }
        try {
            return converters.obtain().<Object>read(payload, generic);
        } catch (PayloadConversionException e) {
            if (hasFormat && isJson(payload) && mayBeJson(type)) {
                return null; // Spring Cloud Function's mapper is more lenient
            }
            throw new UnreadableFormatException(e, ReceivedPayloads.originalOf(message));
        } catch (RetryLaterException e) {
            // In a composition, the input of a later function is the result of one that has run.
            io.nats.client.Message original = ReceivedPayloads.originalOf(message);
            throw original != null && original.isJetStream() ? SchemaWait.markIncoming(e) : e;
        }
    }

    /** A mapper that does not know Protobuf reads any JSON as a message of defaults. */
    private boolean mayBeJson(Class<?> type) {
        String written = converters.obtain().contentTypeOf(type);
        return !PayloadFormats.isCloudEvent(type) && (written == null || !MediaTypes.isProtobuf(written));
    }

    private static boolean isJson(Payload payload) {
        return payload.contentType() == null ? MediaTypes.isJson(payload) : MediaTypes.isJson(payload.contentType());
    }

    /** Spring Cloud Function would only log these failures, and call the function with bytes. */
    @Override
    public boolean shouldFailIfCantConvert(Message<?> message, @Nullable Throwable failure) {
        if (failure instanceof UnreadableFormatException || failure instanceof RetryLaterException) {
            throw (RuntimeException) failure;
        }
        return false;
    }

    @Override
    public @Nullable Message<?> toMessage(
            Object value, @Nullable MessageHeaders headers, @Nullable Object conversionHint) {
        return toMessage(value, headers);
    }

    @Override
    public @Nullable Message<?> toMessage(Object value, @Nullable MessageHeaders headers) {
        if (!PayloadFormats.hasFormat(value.getClass())) {
            return headers == null ? null : textMessage(value, headers);
        }
        Map<String, Object> given = headers == null ? new HashMap<>() : new HashMap<>(headers);
        given.remove(ConvertedHeaders.PAYLOAD_ID);
        given.remove(ConvertedHeaders.EVENT_CONTENT_TYPE);
        return PayloadFormats.isCloudEvent(value.getClass())
                ? eventMessage(converters.obtain().write(value), given)
                : recordMessage(value, given);
    }

    private @Nullable Message<?> textMessage(Object value, MessageHeaders headers) {
        String contentType = OtherCharsets.contentTypeFor(value, headers);
        return contentType == null
                ? null
                : message(converters.obtain().write(value, contentType), contentType, new HashMap<>(headers));
    }

    /** A binding's content type is JSON unless it names one, so JSON stands for the format of the value. */
    private @Nullable Message<?> recordMessage(Object value, Map<String, Object> given) {
        String own = converters.obtain().contentTypeOf(value.getClass());
        String wanted = Objects.toString(given.get(MessageHeaders.CONTENT_TYPE), null);
        if (own == null || MediaTypes.isJson(own)) {
            return null;
        }
        String contentType = wanted == null || MediaTypes.isJson(wanted) ? own : wanted;
        if (!contentType.equals(own) && !(MediaTypes.isProtobuf(own) && MediaTypes.isProtobuf(contentType))) {
            return null;
        }
        return message(converters.obtain().write(value), contentType, given);
    }

    private static Message<?> eventMessage(Payload event, Map<String, Object> headers) {
        headers.keySet().removeIf(name -> CloudEventHeaders.isAttribute(name) || name.equalsIgnoreCase("content-type"));
        headers.put(ConvertedHeaders.EVENT_CONTENT_TYPE, Objects.requireNonNullElse(event.contentType(), ""));
        return message(event, event.contentType(), headers);
    }

    /** A message without a content type keeps the given one, which Spring Cloud Function needs to call the next function. */
    private static Message<?> message(Payload payload, @Nullable String contentType, Map<String, Object> headers) {
        if (payload.headers() != null) {
            payload.headers().forEach((name, values) -> headers.put(name, valueOf(name, values)));
        }
        if (contentType != null) {
            headers.put(MessageHeaders.CONTENT_TYPE, contentType);
        }
        if (payload.id() != null) {
            headers.put(ConvertedHeaders.PAYLOAD_ID, payload.id());
        }
        return new GenericMessage<>(payload.bytes(), headers);
    }

    /** The header mapper encodes attributes when it sends them. */
    private static Object valueOf(String header, List<String> values) {
        if (values.size() != 1) {
            return values;
        }
        return CloudEventHeaders.isAttribute(header) ? CloudEventHeaders.decode(values.get(0)) : values.get(0);
    }
}
