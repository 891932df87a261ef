package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An application's ordered payload converters; the first one that supports a conversion is used. Byte arrays and strings pass through;
 * everything else needs a converter such as {@link JacksonConverter}. Thread-safe.
 */
public final class PayloadConverters {
    private static final byte[] EMPTY = {};
    private static final String CONTENT_TYPE = "Content-Type";

    private final List<PayloadConverter> converters;

    /** Creates an instance that supports only byte arrays and strings. */
    public PayloadConverters() {
        this(List.of(), List.of());
    }

    /** Creates an instance that supports byte arrays and strings, and uses {@code last} for all other types. */
    public PayloadConverters(PayloadConverter last) {
        this(List.of(), List.of(last));
    }

    /** Creates an instance with custom converters before and after those for byte arrays and strings. */
    public PayloadConverters(List<? extends PayloadConverter> first, List<? extends PayloadConverter> last) {
        List<PayloadConverter> all = new ArrayList<>(first);
        all.add(new BytesConverter());
        all.add(new TextConverter());
        all.addAll(last);
        this.converters = List.copyOf(all);
    }

    /**
     * Converts {@code value} to a payload, which is empty for null.
     *
     * @throws PayloadConversionException if no converter supports it
     */
    public Payload write(@Nullable Object value) {
        if (value == null) {
            return new Payload(EMPTY, null);
        }
        for (PayloadConverter converter : converters) {
            if (converter.canWrite(value.getClass())) {
                return new Payload(converter.write(value), converter.contentType());
            }
        }
        throw noConverter(
                "No converter writes values of type " + value.getClass().getName());
    }

    /**
     * Converts {@code payload} to the given type.
     *
     * @param contentType the header {@code Content-Type} of the message, null if it has none
     * @throws PayloadConversionException if no converter supports the type, or the payload is not valid for it
     */
    @SuppressWarnings("unchecked")
    public <T> T read(byte[] payload, @Nullable String contentType, Type type) {
        for (PayloadConverter converter : converters) {
            if (converter.canRead(type, contentType)) {
                return (T) converter.read(payload, type);
            }
        }
        throw noConverter(
                "No converter reads " + type.getTypeName() + " from a payload with content type " + contentType);
    }

    /**
     * Converts the payload of {@code message} to the given type, according to its {@code Content-Type} header.
     *
     * @throws PayloadConversionException if no converter supports the type, or the payload is not valid for it
     */
    public <T> T read(Message message, Type type) {
        Headers headers = message.getHeaders();
        byte[] data = message.getData();
        return read(data == null ? EMPTY : data, headers == null ? null : headers.getFirst(CONTENT_TYPE), type);
    }

    private PayloadConversionException noConverter(String what) {
        List<String> known = converters.stream()
                .map(converter -> converter.contentType() == null ? "bytes" : String.valueOf(converter.contentType()))
                .toList();
        return new PayloadConversionException(
                what + "; there are converters for " + known
                        + ", a bean of type PayloadConverter adds another, and JSON"
                        + " comes with Jackson (tools.jackson.core:jackson-databind)",
                null);
    }
}
