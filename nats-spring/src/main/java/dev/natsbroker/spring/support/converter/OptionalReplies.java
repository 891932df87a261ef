package dev.natsbroker.spring.support.converter;

import io.nats.client.Message;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Optional;
import org.apiguardian.api.API;

/**
 * Reads replies for callers that may have room for one without a value, as a listener sends it for null.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OptionalReplies {
    private OptionalReplies() {}

    /** Unlike an {@code Optional<String>}, which is read from JSON by Jackson, this leaves it to the value's type how a reply is read. */
    private record OrEmpty(Type value) implements Type {}

    /** The type to request in order to get an {@code Optional} of what a request for {@code type} would give. */
    public static Type orEmpty(Type type) {
        return new OrEmpty(type);
    }

    /** The type without what makes it optional. */
    public static Type valueTypeOf(Type type) {
        if (type instanceof ParameterizedType generic && generic.getRawType() == Optional.class) {
            return generic.getActualTypeArguments()[0];
        }
        return type instanceof OrEmpty optional ? valueTypeOf(optional.value()) : type;
    }

    /** Reads a reply as any type. */
    public static Object read(Message reply, Type type, PayloadConverters converters) {
        if (type instanceof OrEmpty optional) {
            return hasNoValue(reply) ? Optional.empty() : Optional.of(read(reply, optional.value(), converters));
        }
        if (type instanceof ParameterizedType generic && generic.getRawType() == Optional.class && !isJson(reply)) {
            return read(reply, orEmpty(generic.getActualTypeArguments()[0]), converters);
        }
        return converters.read(reply, type);
    }

    private static boolean hasNoValue(Message reply) {
        return reply.getData().length == 0 && Tombstones.standsForNull(reply);
    }

    private static boolean isJson(Message reply) {
        String contentType = MediaTypes.in(reply.getHeaders());
        return !hasNoValue(reply) && (contentType == null || contentType.contains("json"));
    }
}
