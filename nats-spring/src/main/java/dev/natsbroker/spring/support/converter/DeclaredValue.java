package dev.natsbroker.spring.support.converter;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import org.apiguardian.api.API;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;

/**
 * A value to write, with the generic type that it was declared with. A list does not know the type of its elements, so without this JSON would
 * lack their type ids.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record DeclaredValue(Object value, Type type) {
    /** Returns the value itself unless the type says more than its class. For a Spring message, the type is that of the payload. */
    public static Object of(Object value, Type type) {
        if (!(type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw)) {
            return value;
        }
        if (value instanceof Message<?> message) {
            Type ofPayload = Message.class.isAssignableFrom(raw) ? generic.getActualTypeArguments()[0] : type;
            return of(message.getPayload(), ofPayload) instanceof DeclaredValue declared
                    ? new GenericMessage<>(declared, message.getHeaders())
                    : value;
        }
        // A String is a Comparable<String>, but no JSON.
        return raw.isInstance(value) && !(value instanceof String) ? new DeclaredValue(value, type) : value;
    }

    /** The value without its declaration, if it has one. */
    public static Object plain(Object value) {
        return value instanceof DeclaredValue declared ? declared.value : value;
    }
}
