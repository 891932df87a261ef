package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.util.Assert;
import org.springframework.util.MimeType;

/**
 * Makes a Spring {@link MessageConverter} the converter for some types, in messages and buckets. Declare it as a bean. The headers that the
 * converter writes are sent. So that a sender cannot name a class, it receives only the headers that {@link #withHeaders} lists, the media type
 * without parameters other than the charset, and no serialized Java object. Immutable.
 *
 * @since 0.4.0
 */
public final class MessageConverterAdapter implements PayloadConverter {
    private final GuardedMessageConverter converter;
    private final List<Class<?>> types;
    private final Set<String> headers;

    /** Creates an adapter that converts these types and their subtypes. */
    public MessageConverterAdapter(MessageConverter converter, Class<?>... types) {
        this(new GuardedMessageConverter(converter), List.of(types), Set.of());
        Assert.notEmpty(types, "Name at least one type that the converter is for");
    }

    private MessageConverterAdapter(GuardedMessageConverter converter, List<Class<?>> types, Set<String> headers) {
        this.converter = converter;
        this.types = types;
        this.headers = headers;
    }

    /** Returns an adapter that passes these headers of received messages to the converter. */
    public MessageConverterAdapter withHeaders(String... names) {
        return new MessageConverterAdapter(converter, types, Set.of(names));
    }

    @Override
    public @Nullable String contentType() {
        MimeType mediaType = defaultMediaType();
        return mediaType == null ? null : mediaType.toString();
    }

    private @Nullable MimeType defaultMediaType() {
        return converter.mediaTypes().stream()
                .filter(MimeType::isConcrete)
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean canWrite(Class<?> type) {
        for (Class<?> own : types) {
            if (own.isAssignableFrom(type)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public byte[] write(Object value) {
        return toPayload(value).bytes();
    }

    @Override
    public Payload toPayload(Object value) {
        Payload payload = converter.write(value, defaultMediaType());
        if (payload == null) {
            throw unsupported("write " + value.getClass().getName());
        }
        return payload;
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return canWrite(ResolvableType.forType(type).toClass()) && (contentType == null || supports(contentType));
    }

    private boolean supports(String contentType) {
        MimeType mediaType = GuardedMessageConverter.mediaTypeOf(contentType);
        List<MimeType> declared = converter.mediaTypes();
        return mediaType != null
                && (declared.isEmpty() || declared.stream().anyMatch(each -> each.includes(mediaType)));
    }

    @Override
    public Object read(byte[] payload, Type type) {
        return fromPayload(new Payload(payload, null), type);
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        String contentType = payload.contentType();
        MimeType mediaType =
                contentType == null ? defaultMediaType() : GuardedMessageConverter.mediaTypeOf(contentType);
        Object value = converter.read(payload, mediaType, headers, type);
        if (value == null) {
            throw unsupported("read " + type.getTypeName() + " from a payload with content type " + contentType);
        }
        return value;
    }

    private PayloadConversionException unsupported(String action) {
        return new PayloadConversionException(
                converter.converter().getClass().getName() + " does not " + action + ", although its adapter is for "
                        + types,
                null);
    }
}
