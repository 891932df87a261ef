package dev.natsbroker.spring.support.converter;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Converts Protobuf messages to and from their binary encoding. A payload is read as the generated class that the receiver declares, also if it
 * has no content type. No bytes are a message whose fields all have their defaults.
 *
 * @since 0.4.0
 */
public final class ProtobufConverter implements PayloadConverter {
    private static final ClassValue<Optional<MessageLite>> DEFAULT_INSTANCES = new ClassValue<>() {
        @Override
        protected Optional<MessageLite> computeValue(Class<?> type) {
            Method getter = ClassUtils.getStaticMethod(type, "getDefaultInstance");
            return Optional.ofNullable(
                    getter == null ? null : (MessageLite) ReflectionUtils.invokeMethod(getter, null));
        }
    };

    /** Creates the converter. */
    public ProtobufConverter() {}

    @Override
    public String contentType() {
        return MediaTypes.PROTOBUF;
    }

    @Override
    public boolean canWrite(Class<?> type) {
        return MessageLite.class.isAssignableFrom(type);
    }

    @Override
    public byte[] write(Object value) {
        return ((MessageLite) value).toByteArray();
    }

    @Override
    public boolean canRead(Type type, @Nullable String contentType) {
        return type instanceof Class<?> raw
                && canWrite(raw)
                && (contentType == null || MediaTypes.isProtobuf(contentType));
    }

    /** As Protobuf, the brace that begins a JSON object would begin a group with field number 15. */
    @Override
    public boolean canReadPayload(Payload payload, Type type) {
        return canRead(type, payload.contentType()) && !MediaTypes.isJson(payload);
    }

    @Override
    public Object fromPayload(Payload payload, Type type) {
        if (payload.bytes().length == 0 && Tombstones.haveNoValue(payload.headers())) {
            throw new PayloadConversionException(
                    "Message has no value, where one of type " + type.getTypeName() + " is needed", null);
        }
        return read(payload.bytes(), type);
    }

    @Override
    public Object read(byte[] payload, Type type) {
        MessageLite prototype = DEFAULT_INSTANCES
                .get((Class<?>) type)
                .orElseThrow(() -> new PayloadConversionException(
                        "Protobuf cannot be read as " + type.getTypeName()
                                + ", because a payload does not name its type; declare a generated class",
                        null));
        try {
            return prototype.getParserForType().parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw new PayloadConversionException(
                    "Payload of " + payload.length + " bytes cannot be read as Protobuf of type " + type.getTypeName()
                            + ": " + e.getMessage(),
                    e);
        }
    }
}
