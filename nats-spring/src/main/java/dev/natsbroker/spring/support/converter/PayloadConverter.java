package dev.natsbroker.spring.support.converter;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Strategy for converting values to and from message payloads. Beans of this type take precedence over the built-in converters (bytes, String,
 * Protobuf, Avro, CloudEvents, JSON). Implementations are thread-safe.
 *
 * <p>A format that uses headers also overrides the three methods that have a {@link Payload}. Buckets and caches store no headers: they call
 * {@link #write}, and their payloads come back without headers and content type.
 *
 * @since 0.1.0
 */
public interface PayloadConverter {
    /** The media type that {@link #write} produces, for the {@code Content-Type} header; null for no header. */
    @Nullable
    String contentType();

    /** Whether {@link #write} supports values of this class. */
    boolean canWrite(Class<?> type);

    /**
     * Whether {@link #read} can convert payloads of the given media type to the given type.
     *
     * @param contentType the header {@code Content-Type} of the message, null if it has none
     */
    boolean canRead(Type type, @Nullable String contentType);

    /**
     * Converts {@code value} to a payload.
     *
     * @throws PayloadConversionException if this value cannot be written
     */
    byte[] write(Object value);

    /**
     * Converts {@code payload} to the given type. It may be empty; throw if the format has no value for that.
     *
     * @throws PayloadConversionException if the payload is not valid for the type
     */
    Object read(byte[] payload, Type type);

    /**
     * Converts {@code value} to the payload of a message, which may have headers.
     *
     * @throws PayloadConversionException if this value cannot be written
     */
    default Payload toPayload(Object value) {
        return new Payload(write(value), contentType());
    }

    /** Whether {@link #fromPayload} can convert this payload to the given type. */
    default boolean canReadPayload(Payload payload, Type type) {
        return canRead(type, payload.contentType());
    }

    /**
     * Converts a payload and the headers that came with it to the given type.
     *
     * @throws PayloadConversionException if they are not valid for the type
     */
    default Object fromPayload(Payload payload, Type type) {
        return read(payload.bytes(), type);
    }
}
