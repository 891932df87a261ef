package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;

/**
 * An application's ordered payload converters; the first one that supports a conversion is used. Byte arrays and strings pass through;
 * everything else needs a converter such as {@link JacksonConverter}. {@link PayloadFormats} makes the instance for an application's beans and
 * class path. Thread-safe.
 *
 * @since 0.1.0
 */
public final class PayloadConverters {
    private static final byte[] EMPTY = {};

    private final List<PayloadConverter> converters;
    private final MessageConverterBeans beans;
    private final boolean namesClasses;

    /** Those neither change nor pass on the headers that they read. */
    private final boolean hasOnlyBuiltIn;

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
        this(first, last, MessageConverterBeans.NONE);
    }

    PayloadConverters(
            List<? extends PayloadConverter> first,
            List<? extends PayloadConverter> last,
            MessageConverterBeans beans) {
        List<PayloadConverter> all = new ArrayList<>(first);
        all.add(new BytesConverter());
        all.add(new TextConverter());
        all.addAll(last);
        this.converters = List.copyOf(all);
        this.beans = beans;
        this.namesClasses = true;
        this.hasOnlyBuiltIn = all.stream()
                .allMatch(each -> each.getClass().getPackageName().equals(PayloadConverters.class.getPackageName()));
    }

    private PayloadConverters(PayloadConverters other, boolean namesClasses) {
        this.converters = other.converters;
        this.beans = other.beans;
        this.namesClasses = namesClasses;
        this.hasOnlyBuiltIn = other.hasOnlyBuiltIn;
    }

    /**
     * Returns a copy that sends objects with or without the header {@code Payload-Class}.
     *
     * @since 0.7.0
     */
    public PayloadConverters withPayloadClassHeader(boolean isSent) {
        return new PayloadConverters(this, isSent);
    }

    /** @hidden */
    @API(status = API.Status.INTERNAL)
    public boolean namesClasses() {
        return namesClasses;
    }

    /**
     * Converts {@code value} to the payload of a message, which is empty for null.
     *
     * @throws PayloadConversionException if no converter supports it
     */
    public Payload write(@Nullable Object value) {
        return write(value, null);
    }

    /**
     * Converts {@code value} to the payload of a message whose sender has named a content type. A Spring {@code MessageConverter} bean for that
     * type writes a value that would otherwise be JSON. Text and JSON are written in the charset that it names.
     *
     * @throws PayloadConversionException if no converter supports it
     */
    public Payload write(@Nullable Object value, @Nullable String contentType) {
        if (value == null) {
            return new Payload(EMPTY, null);
        }
        Object plain = DeclaredValue.plain(value);
        PayloadConverter writer = writerOf(plain.getClass());
        if (contentType != null && (writer == null || writer instanceof JacksonConverter)) {
            Payload payload = beans.write(plain, contentType);
            if (payload != null) {
                return payload;
            }
        }
        Payload written = required(writer, plain).toPayload(writer instanceof JacksonConverter ? value : plain);
        return Charsets.namesOther(contentType) && writesUtf8(writer)
                ? new Payload(Charsets.fromUtf8(written.bytes(), contentType), written.contentType())
                : written;
    }

    private static boolean writesUtf8(@Nullable PayloadConverter writer) {
        return writer instanceof TextConverter
                || writer instanceof JacksonConverter
                || writer instanceof JsonFirstConverter;
    }

    /**
     * Converts {@code value} to bytes that can be read without headers and content type, as buckets need it.
     *
     * @throws PayloadConversionException if no converter supports it
     */
    public byte[] writeWithoutHeaders(Object value) {
        Object plain = DeclaredValue.plain(value);
        PayloadConverter writer = required(writerOf(plain.getClass()), plain);
        return writer.write(writer instanceof JacksonConverter ? value : plain);
    }

    /**
     * The content type of messages with values of this class. Null if they have none, if it depends on the value, as for a CloudEvent in binary
     * mode, or if no converter writes them.
     */
    public @Nullable String contentTypeOf(Class<?> type) {
        PayloadConverter writer = writerOf(type);
        return writer == null ? null : writer.contentType();
    }

    List<PayloadConverter> all() {
        return converters;
    }

    private @Nullable PayloadConverter writerOf(Class<?> type) {
        for (PayloadConverter converter : converters) {
            if (converter.canWrite(type)) {
                return converter;
            }
        }
        return null;
    }

    private PayloadConverter required(@Nullable PayloadConverter writer, Object value) {
        if (writer == null) {
            throw noConverter(
                    "No converter writes values of type " + value.getClass().getName());
        }
        return writer;
    }

    /**
     * Converts {@code payload} to the given type.
     *
     * @param contentType the header {@code Content-Type} of the message, null if it has none
     * @throws PayloadConversionException if no converter supports the type, or the payload is not valid for it
     */
    public <T> T read(byte[] payload, @Nullable String contentType, Type type) {
        return read(new Payload(payload, contentType), type);
    }

    /**
     * Converts the payload of {@code message} to the given type, according to its headers.
     *
     * @throws PayloadConversionException if no converter supports the type, or the payload is not valid for it
     */
    public <T> T read(Message message, Type type) {
        Payload payload = Payload.of(message);
        return read(hasOnlyBuiltIn ? payload : withOwnHeaders(payload), type);
    }

    /** Replies share read-only headers. The copy constructor would still share their lists of values. */
    private static Payload withOwnHeaders(Payload payload) {
        Headers headers = payload.headers();
        if (headers == null || !headers.isReadOnly()) {
            return payload;
        }
        Headers own = new Headers();
        headers.forEach(own::put);
        return new Payload(payload.bytes(), payload.contentType(), own);
    }

    /**
     * Converts a payload and the headers that came with it to the given type.
     *
     * @throws PayloadConversionException if no converter supports the type, or the payload is not valid for it
     */
    @SuppressWarnings("unchecked")
    public <T> T read(Payload payload, Type type) {
        Object value = readIfSupported(payload, type);
        if (value == null) {
            throw noConverter("No converter reads " + type.getTypeName() + " from a payload with content type "
                    + payload.contentType());
        }
        return (T) value;
    }

    /** Returns null if no converter supports the type. */
    @Nullable
    Object readIfSupported(Payload payload, Type type) {
        PayloadConverter reader = readerOf(payload, type);
        ValueClass valueClass = ValueClass.of(type);
        if (valueClass != null
                && (reader == null || (reader instanceof JacksonConverter && valueClass.isBareIn(payload)))) {
            Object value = readIfSupported(payload, valueClass.underlyingType());
            return value == null ? null : valueClass.boxPayload(value);
        }
        return reader == null ? beans.read(payload, type) : reader.fromPayload(payload, type);
    }

    /**
     * Whether this is a Kotlin class that Jackson reads without its module for Kotlin.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean lacksKotlinModuleFor(Class<?> type) {
        return KotlinDetector.isKotlinType(type)
                && writerOf(type) instanceof JacksonConverter json
                && json.lacksKotlinModuleFor(type);
    }

    private @Nullable PayloadConverter readerOf(Payload payload, Type type) {
        for (PayloadConverter converter : converters) {
            if (converter.canReadPayload(payload, type)) {
                return converter;
            }
        }
        return null;
    }

    private PayloadConversionException noConverter(String what) {
        List<String> known = converters.stream()
                .map(converter -> Objects.requireNonNullElse(converter.contentType(), "bytes"))
                .distinct()
                .toList();
        return new PayloadConversionException(
                what + "; there are converters for " + known
                        + ", a bean of type PayloadConverter adds another, and JSON"
                        + " comes with Jackson (tools.jackson.core:jackson-databind)",
                null);
    }
}
